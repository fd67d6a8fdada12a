using Akka.Actor;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.Storage.Journal;
using Akka.Smr.Storage.Ownership;

namespace Akka.Smr.Storage.Slots;

/// <summary>Reads all slots in order, after it has tried to write a claim if it is given one.</summary>
/// <param name="storage">The storage.</param>
/// <param name="known">The result of the last survey. A claim never changes, so it is not read again.</param>
/// <param name="attempt">The claim to write, if any. The slots show whether that has succeeded.</param>
internal sealed class SlotSurvey(SlotStorage storage, IReadOnlyList<SlotView> known, SlotChoice attempt)
    : StorageProcedure(storage.Slots, loadAttempts: 1)
{
    private readonly List<SlotView> _slots = [];
    private IReadOnlyList<string> _owners = [];
    private string? _ownersFailure;
    private string? _claimFailure;

    public static Props Props(SlotStorage storage, IReadOnlyList<SlotView> known, SlotChoice attempt) =>
        Actor.Props.Create(() => new SlotSurvey(storage, known, attempt));

    protected override ILocalMessage ResultOf(string? failure) =>
        new Completed(_slots, _owners, failure ?? _ownersFailure) { WriteFailure = _claimFailure ?? AppendFailure };

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case ClaimEnded ended:
                _claimFailure = ended.Failure;
                Next();
                break;
            case StorageOwnersFound found:
                _owners = [.. found.Names.Select(static name => name ?? "a member with an unreadable name")];
                Next();
                break;
            case StorageOwnersUnknown:
                _ownersFailure = "the list of storage owners cannot be read";
                Next();
                break;
            default:
                base.OnReceive(message);
                break;
        }
    }

    protected override IEnumerable<Action> Steps()
    {
        if (attempt.Claim is { } claim)
            yield return TryClaim(StoredClaim.Of(Settings, attempt.Slot, claim));
        foreach (var step in known.SelectMany(Read))
            yield return step;
        if (_slots.Exists(static slot => slot.Claim is null))
            yield return Request(Context.ActorOnSameDispatcher(StorageOwnerRegistry.Props(Settings)), FindStorageOwners.Instance);
    }

    private Action TryClaim(StoredClaim claim)
    {
        if (storage.Database is not { } database)
            return TryAppend(claim.Id, claim.Number, claim.Bytes);
        List<(string, long)> surveyed = [.. known.Select(slot => (SlotRecords.IdOf(Settings, slot.Slot), slot.Claim?.Number ?? 0))];
        return () => database.Claim(claim, surveyed)
            .PipeTo(Self, success: static () => new ClaimEnded(null), failure: static cause => new ClaimEnded(cause.Message));
    }

    private IEnumerable<Action> Read(SlotView earlier)
    {
        var id = SlotRecords.IdOf(Settings, earlier.Slot);
        yield return ReadHighest(id);
        var number = Corruption is null ? Highest : throw new IOException(Corruption.Detail);
        if (number == 0)
        {
            _slots.Add(new SlotView(earlier.Slot, null));
            yield break;
        }

        var claim = earlier.Claim;
        if (claim?.Number != number)
        {
            yield return Replay(id, number, number);
            claim = SlotRecords.ReadClaim(number, Events is [var row] ? StorageEnvelope.Read(row.Payload) : null);
        }

        yield return () => Store.Load(id, number, OnStoreOutcome);
        _slots.Add(SlotRecords.WithRenewal(new SlotView(earlier.Slot, claim), Stored.Found));
    }

    /// <summary>The result. The slots are incomplete if there is a failure.</summary>
    internal sealed record Completed(IReadOnlyList<SlotView> Slots, IReadOnlyList<string> Owners, string? Failure) : ILocalMessage
    {
        /// <summary>The reason why the claim was not written, which is usually that another node was faster.</summary>
        public string? WriteFailure { get; init; }
    }

    private sealed record ClaimEnded(string? Failure) : ILocalMessage;
}
