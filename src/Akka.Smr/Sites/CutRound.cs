using Akka.Actor;
using Akka.Smr.Clients;
using Akka.Smr.Clients.Backups;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Randomness;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Sites;

/// <summary>
/// Takes the leaders of the primary through one <see cref="CutSequence"/> at a time, in the order of the requests. So the standby's
/// periodic cuts cannot starve an operator's call. It is an actor of its own, so that the pause never waits for a disk or the thread pool.
/// </summary>
internal sealed class CutRound(SiteSettings settings) : TimerActor
{
    // The standby has one request in flight, and so has each call.
    private const int MaxQueued = 4;

    private static readonly TimeSpan SearchInterval = TimeSpan.FromMilliseconds(100);

    private readonly RandomSource _random = RandomSource.For(Context.System, "cuts");
    private readonly SortedDictionary<string, Group> _groups = new(StringComparer.Ordinal);
    private readonly Queue<Start> _queue = new();
    private RequestCompletion? _caller;
    private long _id;
    private CutSequence _cut = null!;
    private int _awaited;

    private TimeSpan Patience => _cut.Step switch
    {
        CutStep.Prepare => settings.Timeout / 4,
        CutStep.Pause => settings.MaxPause,
        _ => settings.Timeout / 2,
    };

    public static Props Props(SiteSettings settings) => Actor.Props.Create(() => new CutRound(settings));

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Start start when _caller is not null && _queue.Count < MaxQueued:
                _queue.Enqueue(start);
                break;
            case Start start when _caller is not null:
                start.Caller.Answer(
                    Results.Rejected(SmrRejection.Overloaded, "another cut is in progress.") with { Code = ReasonCode.CutInProgress });
                break;
            case Start start:
                OnStart(start);
                break;
            case CutReply reply when _caller is not null && (reply.Id, reply.Step) == (_id, _cut.Step)
                && _groups.TryGetValue(reply.Group, out var group) && !group.IsDone:
                OnReply(group, reply);
                break;
            case CutReply:
                break;
            case Signal.Search:
                foreach (var silent in _groups.Values.Where(static group => !group.IsDone))
                    Search(silent);
                Timers.StartSingleTimer(Signal.Search, SearchInterval);
                break;
            case Signal.Deadline:
                Fail(_groups.Values.Where(static group => !group.IsDone).ToList(), isOverdue: true);
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    private void OnStart(Start start)
    {
        var groups = start.Groups.DistinctBy(static scope => scope.Name)
            .Select(scope => new Group(scope) { Leader = _groups.GetValueOrDefault(scope.Name)?.Leader }).ToList();
        _groups.Clear();
        groups.ForEach(group => _groups.Add(group.Scope.Name, group));
        (_caller, _id) = (start.Caller, _random.NextLong() | 1);
        Timers.StartSingleTimer(Signal.Search, SearchInterval);
        _cut = new CutSequence(Context.System.Scheduler, needsPause: _groups.Count > 1);
        BeginStep();
    }

    private void BeginStep()
    {
        _awaited = _groups.Count;
        Timers.StartSingleTimer(Signal.Deadline, Patience);
        foreach (var group in _groups.Values)
        {
            group.IsDone = false;
            if (group.Leader is { } leader)
                leader.Tell(new CutRequest(_id, _cut.Step, group.Token), Self);
            else
                Search(group);
        }

        if (_groups.Count == 0)
            Succeed();
    }

    private void Search(Group group)
    {
        var replicas = ReplicaRefs.In(Context.System, group.Scope.Name);
        foreach (var address in group.Scope.Addresses.Union(group.Hint is { } hint ? [hint] : []))
            replicas(address)?.Tell(new CutRequest(_id, CutStep.Prepare), Self);
    }

    private void OnReply(Group group, CutReply reply)
    {
        if (!reply.IsDone || (_cut.Step == CutStep.Cut && reply.Position is null))
        {
            group.Hint = reply.Leader ?? group.Hint;
            if (_cut.Step != CutStep.Prepare)
                Fail([group], isOverdue: false);
            return;
        }

        (group.IsDone, group.Leader, group.Token, group.Position) = (true, Sender, reply.Token, reply.Position);
        if (--_awaited > 0)
            return;
        Timers.Cancel(Signal.Search);
        if (_cut.MoveNext())
            BeginStep();
        else
            Succeed();
    }

    private void Succeed() => Finish(Results.Done(
        new SiteCut(0, 0, _cut.UtcTicks,
            [.. _groups.Values.Select(static group => group.Position! with { Parameters = group.Scope.Parameters })]),
        default));

    private void Fail(List<Group> failed, bool isOverdue)
    {
        foreach (var group in _cut.Step == CutStep.Pause ? _groups.Values.AsEnumerable() : [])
            group.Leader!.Tell(new CutRequest(_id, CutStep.Abort), Self);
        failed.ForEach(static group => group.Leader = null);
        var names = SitePicture.List(failed.Select(static group => group.Scope.Name));
        Finish(Results.Rejected(
            SmrRejection.NoLeader,
            _cut.Step switch
            {
                CutStep.Prepare => $"no leader has answered for {names}. Make sure that a majority of the members is running.",
                CutStep.Cut when isOverdue =>
                    $"the leader of {names} has failed, or has not applied its commands within {Patience.TotalSeconds} s. If its handlers "
                    + "lag, reduce the load or raise akka.smr.site.timeout.",
                _ => $"the leader has changed, or has not answered within akka.smr.site.max-pause, for {names}.",
            }));
    }

    private void Finish(in SmrResult<object?> result)
    {
        Timers.CancelAll();
        var caller = _caller!;
        _caller = null;
        caller.Answer(result);
        if (_queue.TryDequeue(out var next))
            OnStart(next);
    }

    /// <summary>Asks for a cut of these groups. The result is a <see cref="SiteCut"/> without term and number.</summary>
    public sealed record Start(IReadOnlyList<ScopedGroup> Groups, RequestCompletion Caller) : ILocalMessage;

    private enum Signal
    {
        Search,
        Deadline,
    }

    private sealed class Group(ScopedGroup scope)
    {
        public ScopedGroup Scope => scope;

        public IActorRef? Leader { get; set; }

        /// <summary>The address of the leader according to another replica.</summary>
        public string? Hint { get; set; }

        public bool IsDone { get; set; }

        public long Token { get; set; }

        public CutPosition? Position { get; set; }
    }
}
