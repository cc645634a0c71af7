/**
 * Parses a RecordIO stream from the Mesos v1 API. Each record is preceded by a line that gives its length.
 */
export async function* recordsOf<Record>(body: ReadableStream<Uint8Array>): AsyncGenerator<Record> {
  let text = "";
  for await (const chunk of body) {
    text += Buffer.from(chunk).toString("latin1");
    for (;;) {
      const length = Number.parseInt(text, 10);
      const start = text.indexOf("\n") + 1;
      if (start === 0 || text.length < start + length) break;
      yield JSON.parse(text.slice(start, start + length)) as Record;
      text = text.slice(start + length);
    }
  }
}
