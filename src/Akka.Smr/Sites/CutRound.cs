using Akka.Actor;
using Akka.Smr.Clients;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Runtime;

namespace Akka.Smr.Sites;

/// <summary>
/// Takes one cut at a time from the leaders of the primary, without relying on clocks. The moment of the cut is when the last leader has
/// confirmed its pause, because no leader admits a command between its pause and its cut. It is an actor of its own, so that the pause
/// never waits for a disk or the thread pool.
/// </summary>
internal sealed class CutRound(SiteSettings settings) : TimerActor
{
    private static readonly TimeSpan SearchInterval = TimeSpan.FromMilliseconds(100);

    private readonly RandomSource _random = RandomSource.For(Context.System, "cuts");
    private readonly SortedDictionary<string, Group> _groups = new(StringComparer.Ordinal);
    private RequestCompletion? _caller;
    private long _id;
    private CutStep _step;
    private int _awaited;
    private long _utcTicks;

    public static Props Props(SiteSettings settings) => Actor.Props.Create(() => new CutRound(settings));

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Start start when _caller is not null:
                start.Caller.Answer(Results.Rejected(SmrRejection.Overloaded, "another cut is in progress."));
                break;
            case Start start:
                OnStart(start);
                break;
            case CutReply reply when _caller is not null && (reply.Id, reply.Step) == (_id, _step)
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
                Fail(_groups.Values.Where(static group => !group.IsDone).ToList());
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
        Begin(CutStep.Prepare);
    }

    private void Begin(CutStep step)
    {
        (_step, _awaited, _utcTicks) = (step, _groups.Count, Context.System.Scheduler.Now.UtcTicks);
        Timers.StartSingleTimer(Signal.Deadline, step == CutStep.Pause ? settings.MaxPause : settings.Timeout / 4);
        foreach (var group in _groups.Values)
        {
            group.IsDone = false;
            if (group.Leader is { } leader)
                leader.Tell(new CutRequest(_id, step, group.Token), Self);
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
        if (!reply.IsDone || (_step == CutStep.Cut && reply.Position is null))
        {
            group.Hint = reply.Leader ?? group.Hint;
            if (_step != CutStep.Prepare)
                Fail([group]);
            return;
        }

        (group.IsDone, group.Leader, group.Token, group.Position) = (true, Sender, reply.Token, reply.Position);
        if (--_awaited > 0)
            return;
        Timers.Cancel(Signal.Search);
        if (_step == CutStep.Cut)
            Succeed();
        else
            Begin(_step == CutStep.Prepare && _groups.Count > 1 ? CutStep.Pause : CutStep.Cut);
    }

    private void Succeed() => Finish(Results.Done(
        new SiteCut(0, 0, _utcTicks,
            [.. _groups.Values.Select(static group => group.Position! with { Parameters = group.Scope.Parameters })]),
        default));

    private void Fail(List<Group> failed)
    {
        foreach (var group in _step == CutStep.Pause ? _groups.Values.AsEnumerable() : [])
            group.Leader!.Tell(new CutRequest(_id, CutStep.Abort), Self);
        failed.ForEach(static group => group.Leader = null);
        var names = SitePicture.List(failed.Select(static group => group.Scope.Name));
        Finish(Results.Rejected(
            SmrRejection.NoLeader,
            _step == CutStep.Prepare
                ? $"no leader has answered for {names}. Make sure that a majority of the members is running."
                : $"the leader has changed, or has not answered within akka.smr.site.max-pause, for {names}."));
    }

    private void Finish(in SmrResult<object?> result)
    {
        Timers.CancelAll();
        var caller = _caller!;
        _caller = null;
        caller.Answer(result);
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
