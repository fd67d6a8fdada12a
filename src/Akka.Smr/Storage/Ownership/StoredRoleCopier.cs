using Akka.Event;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Runtime.Timers;
using Akka.Smr.Storage.Journal;
using Akka.Smr.Storage.Scrubbing;
using Akka.Smr.Storage.Snapshots;

namespace Akka.Smr.Storage.Ownership;

/// <summary>
/// Copies the role of a node's site into a group's snapshot store, unless the role is in that store. Settings without
/// <c>akka.smr.site</c> no longer say where the role is, so the <see cref="StoredRoleReader"/> needs the copy.
/// </summary>
internal sealed class StoredRoleCopier(GroupSettings settings) : TimerActor
{
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly SnapshotStoreClient _store = new(Context, settings);
    private readonly SiteContext _site = SiteContext.Of(Context.System);
    private readonly string _id = JournalIds.SiteRoleCopy(settings);
    private readonly StoredRoles _roles = StoredRoles.Of(Context.System);
    private SiteState? _copied;
    private bool _isBusy;
    private bool _isNeeded;
    private string? _failure;

    // The sequence number of the last write; null until the store has been read.
    private long? _number;

    protected override void PreStart()
    {
        _roles.Record(_id, isBinding: false);
        Context.System.EventStream.Subscribe(Self, typeof(SiteView));
        Context.System.EventStream.Subscribe(Self, typeof(LeaseTermsChanged));
        Advance();
    }

    protected override void PostStop() => Context.System.EventStream.Unsubscribe(Self);

    protected override void OnReceive(object message)
    {
        if (message is RewriteRecord)
            _copied = null;
        if (message is SnapshotStoreCall.Answered answer)
            _store.OnAnswered(answer);
        else if (message is Signal.RetryDue || !_isBusy)
            Advance();
    }

    private void Advance()
    {
        var state = _site is { View.Role: not SiteRole.Starting, Stored: { } stored } ? SiteBinding.PartOf(stored) : null;
        _isBusy = state is not null && state != _copied;
        if (!_isBusy)
            return;
        if (!_isNeeded)
            _store.LoadHighest(JournalIds.SiteRole(settings.NodeName), long.MaxValue, Then(role => _isNeeded = role.Found is null));
        else if (_number is not { } last)
            _store.LoadHighest(_id, long.MaxValue, Then(copy => _number = Math.Max(copy.Number, _store.Hundredths)));
        else
            Save(state!, last + 1);
    }

    private void Save(SiteState state, long number)
    {
        _number = number;
        var isBinding = SiteBinding.ReasonOf(state) is not null;
        if (!isBinding)
            _roles.Record(_id, isBinding);
        _store.Save(_id, number, state, Then(_ =>
        {
            _copied = state;
            NodeRecords.Of(Context.System)
                .Add(new("copy of the site's role", _id, settings.SnapshotPluginId, Self) { Owner = settings.Owner });
            _roles.Record(_id, isBinding);
            _store.DeleteUpTo(_id, number - 1, static _ => { });
        }));
    }

    /// <summary>Returns the callback of a call to the store. It takes the next step, or repeats a failed one later.</summary>
    private Action<StoreOutcome> Then(Action<StoreOutcome> succeeded) => outcome =>
    {
        // A corrupt copy is replaced by the next write.
        if (outcome.IsCorrupt && _isNeeded && settings.Repair)
            outcome = default;
        if (outcome.Failure is not null && _failure is null)
            _log.Warning("Group {0}: cannot store a copy of the site's role. This is retried: {1}", settings.Name, outcome.Failure);
        _failure = outcome.Failure;
        if (_failure is not null)
        {
            Timers.StartSingleTimer(Signal.RetryDue, settings.JournalRestartInterval);
            return;
        }

        succeeded(outcome);
        if (_isNeeded)
        {
            Advance();
            return;
        }

        _roles.Record(_id, isBinding: true);
        Context.System.EventStream.Unsubscribe(Self);
    };

    private enum Signal
    {
        RetryDue,
    }
}
