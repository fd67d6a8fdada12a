using Akka.Actor;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.Storage.Journal;
using Akka.Smr.Storage.Ownership;
using Akka.Smr.Storage.PostgreSql;
using Akka.Smr.Storage.Slots.Failover;

namespace Akka.Smr.Storage.Slots;

/// <summary>Reads all slots in order, after it has tried to write a claim or a record if it is given one.</summary>
/// <param name="storage">The storage.</param>
/// <param name="known">The result of the last survey. A claim never changes, so it is not read again.</param>
/// <param name="attempt">The claim to write, if any. The slots show whether that has succeeded.</param>
/// <param name="record">The record to write, if any. Both writes fail on another timeline than that of the last survey.</param>
internal sealed class SlotSurvey(SlotStorage storage, FailoverView known, SlotChoice attempt, FailoverRecord? record)
    : StorageProcedure(storage.Slots, loadAttempts: 1)
{
    private FailoverView? _view;
    private IReadOnlyList<string> _owners = [];
    private string? _ownersFailure;
    private string? _readFailure;
    private string? _writeFailure;

    private FailoverView View => _view ?? new FailoverView(default, null, []);

    public static Props Props(SlotStorage storage, FailoverView known, SlotChoice attempt, FailoverRecord? record) =>
        Actor.Props.Create(() => new SlotSurvey(storage, known, attempt, record));

    protected override ILocalMessage ResultOf(string? failure) =>
        new Completed(View, _owners, failure ?? _readFailure ?? _ownersFailure) { WriteFailure = _writeFailure };

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case WriteEnded ended:
                _writeFailure = ended.Failure;
                Next();
                break;
            case ViewRead read:
                _view = read.View;
                _readFailure = read.Failure;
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
        if (record is not null)
            yield return Save(record);
        yield return ReadFromOneTimeline;
        if (View.Slots.Any(static slot => slot.Claim is null))
            yield return Request(Context.ActorOnSameDispatcher(StorageOwnerRegistry.Props(Settings)), FindStorageOwners.Instance);
    }

    private Action TryClaim(StoredClaim claim)
    {
        List<(string, long)> surveyed = [.. known.Slots.Select(slot => (SlotRecords.IdOf(Settings, slot.Slot), slot.Claim?.Number ?? 0))];
        return () => Await(storage.Database.On(known.Timeline).Claim(claim, surveyed));
    }

    private Action Save(FailoverRecord next) => () =>
    {
        var rows = PostgreSqlStorage.Of(Context.System).SerializerOf(storage.Records.SnapshotPluginId);
        var payload = rows.Write(StorageEnvelope.Write(FailoverRecords.Of(next)));
        var row = new SnapshotRow(FailoverRecords.IdOf(Settings), next.Version, Context.System.Scheduler.Now.UtcTicks, payload);
        Await(storage.Database.On(known.Timeline).Replace(row));
    };

    private void Await(Task write) =>
        write.PipeTo(Self, success: static () => new WriteEnded(null), failure: static cause => new WriteEnded(cause.Message));

    private void ReadFromOneTimeline() => ReadView(new TimelineSurvey(Context.System, storage))
        .PipeTo(Self, success: static view => new ViewRead(view, null), failure: static cause => new ViewRead(null, cause.Message));

    /// <summary>A node writes only after a survey that has succeeded, so a divided database gets no claim.</summary>
    private async Task<FailoverView> ReadView(TimelineSurvey survey)
    {
        await storage.Database.Connect().ConfigureAwait(false);
        return await survey.Read(known).ConfigureAwait(false);
    }

    /// <summary>The result. The slots are missing if they could not be read.</summary>
    internal sealed record Completed(FailoverView View, IReadOnlyList<string> Owners, string? Failure) : ILocalMessage
    {
        /// <summary>The reason why the claim or record was not written, which is usually that another node was faster.</summary>
        public string? WriteFailure { get; init; }
    }

    private sealed record ViewRead(FailoverView? View, string? Failure) : ILocalMessage;

    private sealed record WriteEnded(string? Failure) : ILocalMessage;
}
