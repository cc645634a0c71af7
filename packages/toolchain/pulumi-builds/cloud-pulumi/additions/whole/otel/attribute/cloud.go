package attribute

func Float64(string, float64) KeyValue { return KeyValue{} }
