<?xml version="1.0" encoding="UTF-8"?>
<testsuite version="3.0.2" name="sample.NoneTest" time="0.057" tests="0" errors="0" skipped="0" failures="0"/>