package otel

type propagator struct{}

func GetTextMapPropagator() propagator { return propagator{} }

func (propagator) Inject(...any) {}
