package trace

const SpanKindClient = 3

func WithSpanKind(int) SpanStartOption { return SpanStartOption{} }
