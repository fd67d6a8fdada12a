using Akka.Smr.Byzantine.Chain;
using Akka.Smr.Ledger.Verification;

namespace Akka.Smr.Byzantine.Storage;

/// <summary>Keeps the first evidence against each key. More would prove nothing new, and would let an offender fill the disk.</summary>
internal sealed class EvidenceStore(RecordStream stream)
{
    public IReadOnlyList<ValidatorEvidence> All { get; private set; } = [];

    public void Open(Action then) => stream.Open(() => ReadNext(then));

    /// <summary>Returns false if there already is evidence against the key.</summary>
    public bool TryAdd(ValidatorEvidence evidence)
    {
        if (All.Any(known => known.Key.Equals(evidence.Key)))
            return false;
        All = [.. All, evidence];
        stream.Append(evidence.ToWire(), static () => { });
        return true;
    }

    private void ReadNext(Action then)
    {
        if (All.Count == stream.Last)
        {
            then();
            return;
        }

        stream.Read(All.Count + 1, bytes =>
        {
            var stored = Wire.Evidence.Parser.ParseFrom(bytes);
            All = [.. All, new ValidatorEvidence(VerifyingKey.Parse(stored.Key), stored.First.Read(), stored.Second.Read())];
            ReadNext(then);
        });
    }
}
