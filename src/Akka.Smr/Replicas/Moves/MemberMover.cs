using Akka.Event;
using Akka.Smr.Model;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Replicas.Leadership;
using Akka.Smr.Replicas.Membership;
using Akka.Smr.Runtime.Names;

namespace Akka.Smr.Replicas.Moves;

/// <summary>
/// Makes the members of a group outside regions follow the cluster. The leader executes <see cref="MembershipRules"/>. A leaving voter
/// delays its node's shutdown for as long as it can expect its removal.
/// </summary>
internal sealed class MemberMover(
    IReplicaIncarnation incarnation, MemberChanges changes, MembershipStatus membership, NextLeaderSurvey statuses) : ReplicaComponent
{
    // A spare whose addition is refused this often in a row is passed over for a while.
    private const int MaxRefusals = 3;

    private static readonly TimeSpan IdleInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan BusyInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan RefusalPause = TimeSpan.FromSeconds(30);

    private readonly ReplicaContext _host = incarnation.Host;
    private readonly Departure _departure = Departure.Of(incarnation.Host.Context.System);
    private readonly Dictionary<string, (TimeSpan Until, string Reason)> _refusedSpares = new(StringComparer.Ordinal);
    private NodeWatch? _watch;
    private bool _isLeading;
    private TimeSpan _leaderKnownAt;
    private string? _logged;

    // The spare that is being added, or the leader while it hands over. Each request gets one AdministrationDone.
    private WatchedNode? _requested;
    private int _refusals;
    private volatile bool _isNeeded;

    private ReplicaTimer CheckTimer => field ??= new(incarnation, Check);

    private Member[] Members => Core.Configuration?.Members.ToArray() ?? [];

    private RaftReplica Core => incarnation.Core;

    private bool IsVoter => Core.Configuration?.Find(incarnation.Self) is { IsVoter: true } && !_host.IsSpare;

    public override void Register(ComponentRoutes routes)
    {
        routes.On<AdministrationDone>(OnAnswered, when: _ => _host.Sender.Equals(_host.Me));
        statuses.StatusReceived += status => _watch?.OnStatus(status);
        membership.ConfigurationChanged += CheckTimer.Post;
        changes.FindObjection = ObjectionTo;
    }

    public override void OnStarted()
    {
        _departure.Register(RestoreTarget.Of(_host.Settings).ToString(), () => _isNeeded);
        CheckTimer.Post();
    }

    public override void OnLevelReady()
    {
        _isLeading = true;
        _watch = null;
        CheckTimer.Post();
    }

    public override void OnLeadershipLost() => _isLeading = false;

    public override GroupStatus AddStatus(GroupStatus status) =>
        status with { Moves = new MoveReport(_host.Settings.BootstrapExpect, _departure.Stage) };

    /// <summary>The proxy returns to this replica, which reports the fault.</summary>
    public override void Stop()
    {
        _isNeeded = false;
        _host.Replies.NotifyLocalProxy(new LocalMembership(IsInUse: true));
    }

    private static string Describe(MoveStep step) => step switch
    {
        { Kind: MoveKind.AddLearner } => $"{step.Node.Name} is being added.",
        { Kind: MoveKind.Promote } => $"{step.Node.Name} has caught up, and becomes a voter.",
        { AlsoRemoved: { } silent } => $"{step.Node.Name}, which is leaving, and {silent.Name}, which does not answer, are being removed.",
        { Node.IsLeaving: true } => $"{step.Node.Name} is being removed, because its node is leaving.",
        { Node.IsLive: false } => $"{step.Node.Name} is being removed, because it does not answer.",
        _ => $"{step.Node.Name} is being removed, because the group has enough voters.",
    };

    private void Check()
    {
        var isLeaving = _departure.Stage != DepartureStage.Staying;
        if (Core.Leader != Identity.None)
            _leaderKnownAt = _host.Clock;
        _watch = _isLeading || (isLeaving && IsVoter) ? _watch ?? new NodeWatch(incarnation) : null;
        var nodes = _watch is { IsInformed: true } ? Observe(_watch) : null;
        var obstacle = FindObstacle();
        var step = _isLeading && obstacle is null && nodes is not null ? Decide(nodes) : null;

        // An election takes a few timeouts at most. Without a majority, no wait would help.
        var hasLeader = _host.Clock - _leaderKnownAt < IdleInterval + (3 * _host.Settings.Raft.ElectionTimeoutMax);
        var canMove = nodes is null || (!_watch!.HasFixedMember && MembershipRules.CanReplaceLeavers(nodes.ConvertAll(one => one.Node)));
        _isNeeded = IsVoter && obstacle is null && hasLeader && canMove;
        _host.Replies.NotifyLocalProxy(new LocalMembership(IsVoter));
        Report(obstacle ?? (step is null ? DescribeWait() : Describe(step)), isLogged: step is not null);
        _watch?.Ask();
        var expectsChange = nodes is null || nodes.Exists(static one => one.Node is { IsLeaving: true } or { Role: MoveRole.Learner });
        var isBusy = _watch is not null && (step is not null || expectsChange);
        CheckTimer.Start(isBusy ? BusyInterval : IdleInterval);
        if (step is not null)
            Execute(step, nodes!);
    }

    /// <summary>A member that lacks the setting would not add a node again, so none is removed for leaving while there is one.</summary>
    private List<WatchedNode> Observe(NodeWatch watch)
    {
        foreach (var expired in _refusedSpares.Where(spare => spare.Value.Until <= _host.Clock).ToList())
            _refusedSpares.Remove(expired.Key);
        var nodes = watch.Describe().FindAll(one => one.Member is not null || !_refusedSpares.ContainsKey(one.Address));
        return nodes.ConvertAll(one => watch.HasFixedMember && one.Node.Role == MoveRole.Voter
            ? one with { Node = one.Node with { Departure = DepartureStage.Staying } }
            : one);
    }

    private MoveStep? Decide(List<WatchedNode> watched)
    {
        var nodes = watched.ConvertAll(static one => one.Node);
        var configuration = Core.Configuration!;

        // A promotion or a repair that waits for its learner is replaced only if it cannot finish in time.
        var cannotFinish = nodes.Exists(static node =>
            node is { Role: MoveRole.Learner, IsAvailable: false } or { Role: MoveRole.Voter, Departure: DepartureStage.Urgent });
        var isChanging = configuration.IsJoint || membership.ConfiguredAt > Core.CommitIndex
            || (configuration.Intent is not null && !cannotFinish);
        var step = MembershipRules.Decide(nodes, _watch!.Size, isChanging);
        return step is { Kind: MoveKind.Promote } && configuration.Intent is not null ? null : step;
    }

    private void Execute(MoveStep step, List<WatchedNode> nodes)
    {
        var target = nodes.Find(one => ReferenceEquals(one.Node, step.Node))!;
        var silent = nodes.Find(one => ReferenceEquals(one.Node, step.AlsoRemoved))?.Member;
        if (target.Member is { } member && member.Identity != incarnation.Self)
        {
            // The core refuses the change while another one is being confirmed. The next check repeats it.
            var others = Members.Where(other => other.Identity != member.Identity && other.Identity != silent?.Identity);
            var members = step.Kind == MoveKind.Promote ? others.Append(member with { Role = MemberRole.Voter }) : others;
            var intent = Core.Configuration!.Intended with
            {
                Members = [.. members.OrderBy(static one => !one.IsVoter).DistinctBy(static one => one.Id)],
            };
            incarnation.Step(Input.ChangeRequested(incarnation.NextNumber(), intent, force: false));
        }
        else if (_requested is null)
        {
            _requested = target;
            if (target.Member is null)
                changes.Start(new ChangeMembership(MembershipStep.AddLearner, target.Node.Name, target.Address), _host.Me);
            else
                _host.Me.Tell(new TransferLeadership("") { IsAutomatic = true }, _host.Me);
        }
    }

    private void OnAnswered(AdministrationDone answer)
    {
        if (_requested is { Member: null } spare && !answer.IsRetryable)
        {
            _refusals = answer.Succeeded ? 0 : _refusals + 1;
            if (_refusals == MaxRefusals)
            {
                _refusals = 0;
                var reason = $"{spare.Node.Name} at {spare.Address} cannot be added: {answer.Error}";
                _refusedSpares[spare.Address] = (_host.Clock + RefusalPause, reason);
                _host.Log.Warning("Group {0}: {1}", _host.Settings.Name, reason);
            }
        }

        _requested = null;
    }

    /// <summary>Returns the reason why no member moves, with the remedy; null if there is none.</summary>
    private string? FindObstacle()
    {
        if (Array.Find(Members, static member => member.IsWitness) is { } witness)
            return $"No member moves while {MemberNames.NameOf(witness)} is a witness. Remove that member.";
        return Core.Configuration is { HasCommitQuorum: true }
            ? "No member moves while the group has a commit quorum. Change it to 0."
            : null;
    }

    private string? DescribeWait() => !_host.IsSpare && Array.Find(Members, static member => !member.IsVoter) is { } learner
        ? $"{MemberNames.NameOf(learner)} is catching up."
        : _refusedSpares.Values.Select(static spare => spare.Reason).Order(StringComparer.Ordinal).FirstOrDefault();

    /// <summary>A spare does not know the members, and so lists only itself.</summary>
    private void Report(string? move, bool isLogged)
    {
        var members = Members.Select(member => NodeWatch.AddressOf(incarnation, member));
        var up = _host.UpNodes.Select(static node => node.ToString());
        var spares = _host.IsSpare ? up.Intersect([_host.Address]) : up.Except(members);
        var status = new FollowStatus(FollowMode.Moves, _host.Settings.BootstrapExpect) { Spares = [.. spares], Move = move };
        FollowReports.Of(_host.Context.System).Report(_host.Settings.Name, status);
        if (!isLogged || move == _logged)
            return;
        _logged = move;
        _host.Log.Info("Group {0}: {1}", _host.Settings.Name, move);
    }

    /// <summary>Returns the refusal of an operator's change that the rules would undo; null for any other change.</summary>
    private string? ObjectionTo(ChangeMembership change)
    {
        if (change.Force || _watch is null || FindObstacle() is not null)
            return null;
        var voters = Observe(_watch).Select(static one => one.Node).Where(static node => node.Role == MoveRole.Voter).ToList();
        var size = _watch.Size;
        var kept = voters.Count(voter => voter.IsKept && voter.Name != change.Name);
        var isUndone = change.Step switch
        {
            MembershipStep.Remove => kept < size && voters.Exists(voter => voter.Name == change.Name && voter.IsAvailable),
            MembershipStep.Add or MembershipStep.AddLearner or MembershipStep.Promote => kept >= size,
            _ => false,
        };
        return change.Step == MembershipStep.AddWitness ? "A group with follow-cluster cannot have a witness. Add a node instead."
            : isUndone
                ? $"The change of {change.Name} was refused, because follow-cluster keeps the group at {size} members, and would undo it. "
                    + "To move a member, stop its node. To change the number of members, change bootstrap-expect."
            : null;
    }
}
