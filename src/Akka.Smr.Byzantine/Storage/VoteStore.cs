using Akka.Smr.Byzantine.Chain;
using Akka.Smr.Byzantine.Consensus;

namespace Akka.Smr.Byzantine.Storage;

/// <summary>Keeps a validator's last <see cref="VoteRecord"/>.</summary>
internal sealed class VoteStore(RecordStream stream, Genesis genesis)
{
    private const int DeleteInterval = 256;

    /// <summary>The record that was found at the start.</summary>
    public VoteRecord Recovered { get; private set; } = new(0);

    /// <summary>Reads the last record, or writes a first one. A key that was used before must find a record.</summary>
    public void Open(bool isKeyUsed, Action then) => stream.Open(() =>
    {
        if (stream.Last > 0)
            stream.Read(stream.Last, bytes => Recover(Wire.StoredVotes.Parser.ParseFrom(bytes), then));
        else if (!isKeyUsed)
            Save(Recovered, then);
        else
            throw new IOException(
                "Its votes are lost, so its key could contradict them. Create a key in a new folder, and amend the roster.");
    });

    public void Save(VoteRecord record, Action then)
    {
        var number = stream.Last + 1;
        stream.Append(record.ToWire(genesis.Hash), () =>
        {
            if (number % DeleteInterval == 0)
                stream.DeleteBefore(number);
            then();
        });
    }

    private void Recover(Wire.StoredVotes stored, Action then)
    {
        if (Hash.Read(stored.Genesis.Span) is var owner && owner != genesis.Hash)
            throw new IOException($"Its data belongs to the genesis {owner}, and not to {genesis.Id}. Use the original genesis file.");
        Recovered = stored.Read();
        then();
    }
}
