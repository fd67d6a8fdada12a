using Akka.Actor;
using Akka.Event;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Runtime.Timers;
using Akka.Smr.Sites.Core;

namespace Akka.Smr.Sites;

/// <summary>
/// Advances the standby from cut to cut. It asks the primary for cuts, polls the standby's nodes until their replicas have stored one, and
/// then tells all nodes to store and apply it. The first listed node that is up does this. Two drivers at once are harmless, because nodes
/// store the union of the cuts that they are told.
/// </summary>
internal sealed class CutDriver(IActorContext context, ActorTimers timers, SiteContext site, SitePeers peers)
{
    // A standby that is behind by this many cuts asks for another only once in a timeout, which spares the primary its pauses.
    private const int MaxPending = 4;
    private const int PollsPerCut = 8;

    // After both sites have restarted, neither runs a group at first. For this many timeouts, that does not remove it from the cut.
    private const int StartTimeouts = 10;

    private readonly ILoggingAdapter _log = context.GetLogger();
    private readonly List<(SiteCut Cut, TimeSpan At)> _pending = [];
    private readonly SortedDictionary<string, (SiteReport Report, TimeSpan At)> _reports = new(StringComparer.Ordinal);
    private SiteCut? _complete;
    private bool _isChanging = true;
    private TimeSpan? _activeSince;
    private TimeSpan _nextPollAt;

    // The request for a cut that is in flight. Polls have the id zero.
    private long? _requestId;
    private SiteCut? _completeAtRequest;
    private long _lastId;
    private TimeSpan _requestedAt = TimeSpan.MinValue / 2;
    private TimeSpan _takenAt;
    private int _primaryNode;
    private string? _failure;
    private bool _hasWarned;

    /// <summary>The reason why the standby's cut does not advance; null if it does, or if this node is not the driver.</summary>
    public string? Problem => _activeSince is null ? null
        : Now - _takenAt >= 2 * Settings.Timeout && _failure is not null ? _failure
        : _pending is [var (_, at), ..] && Now - at >= 2 * Settings.Timeout ? DescribeDelay()
        : null;

    private SiteSettings Settings => site.Settings;

    private TimeSpan Now => context.System.Scheduler.MonotonicClock;

    private SiteCut? Latest => _pending.Count > 0 ? _pending[^1].Cut : _complete;

    private IEnumerable<ReplicaProgress> Replicas => _reports.Values.SelectMany(static one => one.Report.Replicas);

    public void OnRecordChanged()
    {
        Stop();
        OnTick();
    }

    /// <summary>Handles a report or a timer's message. Returns false for any other message.</summary>
    public bool Receive(object message)
    {
        if (message is Signal.Tick)
            OnTick();
        else if (message is SiteReport { Id: 0 } polled && _activeSince is not null)
            OnPolled(polled);
        else if (message is SiteReport report && report.Id == _requestId)
            OnTaken(report);
        return message is Signal.Tick or SiteReport;
    }

    private bool IsUp(string address) => peers.IsUp(address, Now);

    private void Stop()
    {
        (_activeSince, _complete, _requestId, _failure, _isChanging) = (null, null, null, null, true);
        _pending.Clear();
        _reports.Clear();
    }

    private void OnTick()
    {
        if (site.View.Role is not (SiteRole.Standby or SiteRole.TakingOver))
            return;
        var isDriver = Settings.Nodes.FirstOrDefault(node => node.Address == peers.OwnAddress || IsUp(node.Address))?.Address
            == peers.OwnAddress;
        timers.StartSingleTimer(Signal.Tick, isDriver ? Settings.CutInterval / PollsPerCut : Settings.HeartbeatInterval);
        if (!isDriver)
        {
            Stop();
            return;
        }

        if (_activeSince is null)
            (_activeSince, _takenAt) = (Now, Now);
        _complete = SiteCut.Union(_complete, site.View.Cut);
        foreach (var silent in _reports.Where(one => Now - one.Value.At >= Settings.Timeout).Select(static one => one.Key).ToList())
            _reports.Remove(silent);
        RequestCutIfDue();
        if (Now >= _nextPollAt)
            Poll();
        var problem = Problem;
        if (problem is not null && !_hasWarned)
            _log.Warning("Site {0} does not advance. {1}", Settings.Name, problem);
        else if (problem is null && _hasWarned)
            _log.Info("Site {0} advances again.", Settings.Name);
        _hasWarned = problem is not null;
    }

    private void RequestCutIfDue()
    {
        var waited = Now - _requestedAt;
        if (_requestId is not null && waited >= Settings.Timeout)
            OnFailed($"No node of the primary, {Settings.OtherName}, has answered a request for a cut. Check that site and the link.");
        var isUseful = _failure is null && _pending.Count < MaxPending && (_isChanging || CutRules.IsOutdated(Latest!, Replicas));
        var interval = isUseful ? Settings.CutInterval : _failure is null ? Settings.Timeout : 2 * Settings.HeartbeatInterval;
        if (_requestId is not null || waited < interval || waited < Settings.CutInterval)
            return;

        for (var tries = 0; tries < Settings.OtherNodes.Count && !IsUp(Settings.OtherNodes[_primaryNode].Address); tries++)
            _primaryNode = (_primaryNode + 1) % Settings.OtherNodes.Count;
        (_requestId, _requestedAt) = (_lastId = Math.Max(_lastId + 1, Now.Ticks), Now);
        _completeAtRequest = _complete;
        var hasSettled = Now - _activeSince >= StartTimeouts * Settings.Timeout;
        var request = CutRules.Request(site.View.Record, _complete, hasSettled ? Replicas : null) with { Id = _lastId };
        SiteActor.At(context.System, Settings.OtherNodes[_primaryNode].Address).Tell(request, context.Self);
    }

    private void OnFailed(string failure) =>
        (_requestId, _failure, _primaryNode) = (null, failure, (_primaryNode + 1) % Settings.OtherNodes.Count);

    private void OnTaken(SiteReport report)
    {
        if (report.Taken is not { } taken)
        {
            OnFailed(report.Problem ?? "The primary has sent no cut.");
            return;
        }

        // The union with such a cut would keep the old positions under the new time, and hide that the standby no longer follows.
        if (taken.Groups.Where(position => _completeAtRequest?.Find(position.Name)?.IsAfter(position) == true).ToList() is [_, ..] lost)
        {
            OnFailed(
                $"The primary has lost committed entries of {SitePicture.List(lost.Select(static position => position.Name))} that the "
                + "standby has. Its storage has gone back to an earlier state. Promote the standby, or wipe all its nodes at once.");
            return;
        }

        var latest = Latest;
        _isChanging = latest is null || !taken.Groups.Select(Key).SequenceEqual(latest.Groups.Select(Key));
        (_requestId, _failure, _takenAt) = (null, null, Now);

        // The oldest cuts are kept, because a standby that catches up reaches them first.
        if (_pending.Count >= MaxPending)
            _pending.RemoveAt(_pending.Count - 1);
        _pending.Add((taken with { Number = Math.Max((latest?.Number ?? 0) + 1, taken.UtcTicks) }, Now));
        Poll();

        static (string, long, long) Key(CutPosition position) => (position.Name, position.Group.Epoch, position.Index);
    }

    private void Poll()
    {
        var isAwaited = _pending.Count > 0 && Now - _pending[^1].At < Settings.Timeout / 2;
        _nextPollAt = Now + (isAwaited ? TimeSpan.Zero : Settings.HeartbeatInterval / 2);
        var request = new SiteRequest(0, SiteStep.Update, site.View.Record)
        {
            Cut = _complete,
            NextCut = CutRules.Next([.. _pending.Select(static pending => pending.Cut)]),
            IsFromDriver = true,
        };
        foreach (var node in Settings.Nodes.Where(node => node.Address == peers.OwnAddress || IsUp(node.Address)))
            SiteActor.At(context.System, node.Address).Tell(request, context.Self);
    }

    private void OnPolled(SiteReport report)
    {
        _reports[report.Address] = (report, Now);
        _complete = SiteCut.Union(_complete, report.State.Cut);
        if (_pending.Count == 0 || Settings.Nodes.Any(node => IsUp(node.Address) && !_reports.ContainsKey(node.Address)))
            return;
        var replicas = Replicas.ToLookup(static replica => replica.Name);
        var cuts = _pending.ConvertAll(pending => SiteCut.Union(_complete, pending.Cut)!);
        var stored = cuts.FindLastIndex(cut => cut.Groups.All(position => CutRules.IsStored(position, replicas[position.Name])));
        var passed = cuts.FindLastIndex(cut => cut.Groups.Any(position => CutRules.IsPassed(position, replicas[position.Name])));
        _pending.RemoveRange(0, Math.Max(stored, passed) + 1);
        _isChanging |= passed > stored;
        if (stored < 0)
            return;
        _complete = cuts[stored];
        Poll();
    }

    private string DescribeDelay()
    {
        var (replicas, cut) = (Replicas.ToLookup(static replica => replica.Name), _pending[^1].Cut);
        if (cut.Groups.Where(position => !replicas.Contains(position.Name)).ToList() is [_, ..] absent)
        {
            return $"The primary runs {SitePicture.List(absent.Select(static position => position.Name))}, but no running node of the "
                + "standby does. That stops the cuts of all groups. Start them at the standby, or list them in akka.smr.site.local-groups.";
        }

        var behind = _pending[0].Cut.Groups.Where(position => !CutRules.IsStored(position, replicas[position.Name]));
        return $"The standby has not stored {SitePicture.List(behind.Select(static position => position.Name))} as of "
            + $"{_pending[0].Cut.At:u} yet. If it is not making its first copy, check those replicas and the capacity of the link.";
    }

    private enum Signal
    {
        Tick,
    }
}
