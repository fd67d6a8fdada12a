using Akka.Actor;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.Storage.Slots;
using Akka.Smr.Storage.Snapshots;
using Akka.Smr.Storage.Sqlite;

namespace Akka.Smr.Node.Slots;

/// <summary>
/// The part of a <see cref="SlotKeeper"/> that lasts for one claim. It renews the claim, and runs the holder while checks pass.
/// </summary>
internal sealed class SlotTenure
{
    private const string HolderName = "holder";

    private readonly IActorContext _context;
    private readonly SnapshotStoreClient _store;
    private readonly Func<SlotGrant, Props> _createHolder;
    private readonly string _id;
    private TimeSpan _checkedAt;
    private long _renewals;
    private bool _isChecking;
    private bool _isRenewing;
    private Action? _release;

    /// <param name="context">The keeper's context.</param>
    /// <param name="settings">The group, with the id of the <see cref="SlotJournal"/>.</param>
    /// <param name="store">The keeper's client of the snapshot store.</param>
    /// <param name="choice">The stored claim.</param>
    /// <param name="createHolder">Creates the <see cref="Holder"/>.</param>
    public SlotTenure(
        IActorContext context, GroupSettings settings, SnapshotStoreClient store, SlotChoice choice, Func<SlotGrant, Props> createHolder)
    {
        _context = context;
        _store = store;
        _createHolder = createHolder;
        _id = SlotRecords.IdOf(settings, choice.Slot);
        _checkedAt = Now;
        Slot = choice.Slot;
        Claim = choice.Claim!;
        var journal = DurablePlugins.Of(context.System).Journal(settings);
        Fence = context.ActorOnSameDispatcher(SlotFence.Props(journal, _id, Claim.Number));
        if (Claim.Number > 1)
            store.DeleteUpTo(_id, Claim.Number - 1, static _ => { });
    }

    public int Slot { get; }

    public SlotClaim Claim { get; }

    public IActorRef Fence { get; }

    /// <summary>
    /// The actor that runs the member's replicas while it lives, and receives <see cref="SlotMembers"/>. It is null before the first check
    /// has passed, and while none has for too long.
    /// </summary>
    public IActorRef? Holder { get; private set; }

    /// <summary>True if no check has passed for <see cref="SlotExpiry.SuspendAfter"/>.</summary>
    public bool IsOverdue => Now - _checkedAt >= SlotExpiry.SuspendAfter;

    private TimeSpan Now => _context.System.Scheduler.MonotonicClock;

    /// <summary>Requests a check, whose success renews the claim.</summary>
    public void Renew()
    {
        if (IsOverdue)
            StopHolder();
        if (_isChecking)
            return;
        _isChecking = true;
        Fence.Tell(new AfterCheck(_context.Self, new ClaimChecked(), Fence), _context.Self);
    }

    /// <summary>Handles <see cref="ClaimChecked"/>. Returns true if that has started the holder.</summary>
    /// <param name="fencedNodes">See <see cref="GroupSettings.FencedNodes"/>.</param>
    public bool OnChecked(IEnumerable<string> fencedNodes)
    {
        _isChecking = false;
        _checkedAt = Now;
        if (_release is not null)
            return false;
        if (!_isRenewing)
        {
            _isRenewing = true;
            _store.Save(_id, Claim.Number, SlotRecords.Renewal(++_renewals), _ => OnRenewed());
        }

        // An earlier holder must have stopped its replicas.
        if (Holder is not null || !_context.Child(HolderName).IsNobody())
            return false;
        Holder = _context.ActorOnSameDispatcher(_createHolder(new SlotGrant(Claim.Member, Fence, [.. fencedNodes])), HolderName);
        return true;
    }

    /// <summary>Marks the slot as vacant, so that a successor need not wait. A renewal in progress would overwrite that.</summary>
    public void Release(Action done)
    {
        StopHolder();
        _release = () => _store.Save(_id, Claim.Number, SlotRecords.Release(), _ => done());
        if (!_isRenewing)
            _release();
    }

    public void StopHolder()
    {
        if (Holder is not null)
            _context.Stop(Holder);
        Holder = null;
    }

    private void OnRenewed()
    {
        _isRenewing = false;
        _release?.Invoke();
    }
}
