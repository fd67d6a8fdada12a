using Akka.Smr.Byzantine.Chain;
using Akka.Smr.Byzantine.Consensus;

namespace Akka.Smr.Byzantine.Storage;

/// <summary>Keeps a validator's last <see cref="VoteRecord"/>.</summary>
internal sealed class VoteStore(RecordStream stream, Genesis genesis)
{
    private VoteRecord _last = new(0);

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

    public void Save(VoteRecord record, Action then) => stream.Replace((_last = record).ToWire(genesis.Hash), then);

    /// <summary>False if a vote cannot come from this storage, because it is after the last record or contradicts it.</summary>
    public bool MayHaveSigned(Vote vote)
    {
        if ((vote.Height, vote.Round).CompareTo((_last.Height, _last.Round)) is not 0 and var order)
            return order < 0;
        var own = vote.Phase switch { Phase.Propose => _last.Proposal?.Vote, Phase.Prevote => _last.Prevote, _ => _last.Precommit };

        // A record drops its proposal with the precommit.
        return own is null ? _last.Precommit is not null : own.Value == vote.Value;
    }

    private void Recover(Wire.StoredVotes stored, Action then)
    {
        if (Hash.Read(stored.Genesis.Span) is var owner && owner != genesis.Hash)
            throw new IOException($"Its data belongs to the genesis {owner}, and not to {genesis.Id}. Use the original genesis file.");
        _last = Recovered = stored.Read();
        then();
    }
}
