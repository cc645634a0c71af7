package logging

func RenameCurrentLogger(string, string) error { return nil }
