namespace Akka.Smr.Byzantine.Storage;

/// <summary>
/// Keeps the digest after the last block, which no block has yet. Without it, validators that all restart with a changed handler would
/// agree on other results.
/// </summary>
internal sealed class ResultsStore(RecordStream stream)
{
    public Wire.BlockResults? Last { get; private set; }

    public void Open(Action then) => stream.Open(() =>
    {
        if (stream.Last == 0)
        {
            then();
            return;
        }

        stream.Read(stream.Last, bytes =>
        {
            Last = Wire.BlockResults.Parser.ParseFrom(bytes);
            then();
        });
    });

    public void Save(Wire.BlockResults confirmed) => stream.Replace(Last = confirmed, static () => { });
}
