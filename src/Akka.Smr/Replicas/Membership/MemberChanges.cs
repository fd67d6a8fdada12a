using Akka.Actor;
using Akka.Smr.Model.Settings;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Sessions;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Names;

namespace Akka.Smr.Replicas.Membership;

/// <summary>
/// Handles requests to add, promote and remove members, and to change the group's replicated parameters. The leader turns each request into
/// a complete target membership, which the core then carries out. Every change starts from the current target, so that it cannot
/// accidentally undo another change.
/// </summary>
internal sealed class MemberChanges(IReplicaIncarnation incarnation, AdminRequests adminRequests, MembershipStatus membership)
    : ReplicaComponent
{
    private readonly ReplicaContext _host = incarnation.Host;
    private readonly SortedDictionary<string, PendingAddition> _adding = new(StringComparer.Ordinal);
    private readonly LearnerWatch _learners = new(incarnation);

    // The request id of the leader's own change, which updates addresses, replaces a wiped learner or sets the session limits.
    private long _correction;

    /// <summary>True if the change in progress is the leader's own, which finishes soon.</summary>
    public bool IsCorrecting => adminRequests.IsAwaited(_correction);

    /// <summary>Returns the reason to refuse an operator's change, or null.</summary>
    public Func<ChangeMembership, string?>? FindObjection { get; set; }

    private ReplicaTimer AddressTimer => field ??= new(incarnation, CorrectAddresses);

    private ReplicaTimer SessionsTimer => field ??= new(incarnation, AgreeOnSessions);

    public override void Register(ComponentRoutes routes)
    {
        routes.OnLeader<ChangeMembership>(OnRequest);
        routes.OnLeader<ChangeLease>(Start);
        routes.OnLeader<ChangeSessions>(Start);
        routes.OnLeader<ChangeCommitQuorum>(Start);
        routes.On<PendingAddition>(RequestIdentity, when: _ => incarnation.Role == RoleKind.Leader);
        routes.On<BootstrapHello>(OnHello, when: hello => hello.GroupName == _host.Settings.Name && incarnation.Role == RoleKind.Leader);
    }

    public override void OnLeaderReady()
    {
        CorrectAddressesLater();
        AgreeOnSessionsLater();
        _learners.Start();
    }

    public void OnConfigurationChanged() => _learners.Start();

    public override void Stop() => FailPendingAdditions("The replica has stopped.", tryAgain: false);

    /// <summary>On the leader, replaces all members for a switch-over. The caller repeats the request until it sees the result.</summary>
    public void MoveTo(Raft.Membership.Configuration target)
    {
        var members = target.Members.ToArray();
        if (incarnation.Core is { Role: RoleKind.Leader, Configuration.Intended: var intended }
            && !intended.Members.Select(static member => member.Identity).ToHashSet().SetEquals(members.Select(static one => one.Identity)))
        {
            var quorum = Array.Exists(members, static member => member.IsWitness) ? 0 : intended.CommitQuorum;
            RequestChange(intended with { Members = members, CommitQuorum = quorum }, ActorRefs.Nobody);
        }
    }

    /// <summary>
    /// On the leader, gives the place of a corrupt member to its new storage id. The old one must still be intended, so that a late request
    /// cannot undo a removal. It must have the same address or hold the slot, because a clone has the same storage id. The member repeats
    /// the request until it sees the result.
    /// </summary>
    public void Replace(Identity old, Member fresh)
    {
        if (incarnation.Core is not { Role: RoleKind.Leader, Configuration.Intended: var intended } || old == incarnation.Self
            || !intended.Members.Any(member => member.Identity == old && member.Kind == fresh.Kind && IsSameNode(member))
            || FindUnconfirmedMember(MemberNames.NameOf(fresh)) is not null)
            return;
        var members = intended.Members.Select(one => one.Identity == old ? fresh with { Role = one.Role, Priority = one.Priority } : one);
        RequestChange(intended with { Members = [.. members] }, ActorRefs.Nobody);

        bool IsSameNode(Member member) => member.Address == fresh.Address || _host.MovedPeers.HoldsSlot(old, MemberNames.AddressOf(fresh));
    }

    /// <summary>Fails all additions whose member has not reported its identity yet. No change has been made for them.</summary>
    public void FailPendingAdditions(string why, bool tryAgain)
    {
        foreach (var adding in _adding.Values)
            adding.ReplyTo.Tell(new AdministrationDone(false, false, why, incarnation.Leader?.Leader) { IsRetryable = tryAgain }, _host.Me);
        _adding.Clear();
    }

    /// <summary>
    /// Schedules a configuration change that records the new addresses of moved members, for replicas that join later and have only the
    /// log. The delay combines several simultaneous moves into one change.
    /// </summary>
    public void CorrectAddressesLater()
    {
        if (!AddressTimer.IsActive && incarnation.Core.Role == RoleKind.Leader
            && _host.Peers.MembersIfMoved(incarnation.Self) is not null)
            AddressTimer.Start(10 * _host.Settings.Raft.HeartbeatInterval);
    }

    /// <summary>On the leader, starts a change. The requester gets one <see cref="AdministrationDone"/>.</summary>
    public void Start(ChangeMembership change, IActorRef requester)
    {
        if (_adding.TryGetValue(change.Name, out var earlier) && earlier.Change.Address != change.Address
            && change.Step is MembershipStep.Add or MembershipStep.Remove && _adding.Remove(change.Name))
            Refuse(earlier.ReplyTo, $"A later request has replaced the addition of {change.Name} at {earlier.Address}.");
        if (change.Step is MembershipStep.Promote or MembershipStep.Remove or MembershipStep.ChangePriority)
        {
            RequestChange(change, null, requester);
            return;
        }

        // A member is identified by its name and its storage id, and only the new member can report its storage id.
        if (!Address.TryParse(change.Address, out var address) || change.Name.Length == 0)
        {
            Refuse(requester, "A member to be added needs a name and the address of its node, as in akka.tcp://store@10.0.0.4:4051.");
            return;
        }

        if (FindUnconfirmedMember(change.Name) is { } silent)
        {
            var name = MemberNames.NameOf(silent);
            Refuse(
                requester,
                $"Cannot add {change.Name}: this group has moved, and has not heard from {name} at {MemberNames.AddressOf(silent)}, which "
                + $"its member list lacks. If this group is a clone, {name} would take the new member for one of its own group. Remove "
                + $"{name} or start it, and then try again.");
            return;
        }

        var adding = new PendingAddition(change, address, requester, _host.Clock + (_host.Settings.RequestTimeout / 2));
        if (_adding.TryAdd(change.Name, adding))
            RequestIdentity(adding);
        else
            Refuse(requester, $"{change.Name} is being added already. Wait until it is a member.");
    }

    private void OnRequest(ChangeMembership change)
    {
        if (FindObjection?.Invoke(change) is { } objection)
            Refuse(_host.Sender, objection);
        else
            Start(change, _host.Sender);
    }

    private void Start(ChangeLease change)
    {
        if (change.Terms is { } terms && GroupSettingsValidator.ValidationError(terms, _host.Settings.Raft) is { } error)
            Refuse(_host.Sender, $"The lease change was refused: {error}.");
        else if (incarnation.Core.Configuration is { } configuration)
            RequestChange(configuration.Intended with { Lease = change.Terms }, _host.Sender);
    }

    private void Start(ChangeCommitQuorum change)
    {
        if (incarnation.Core.Configuration is not { } configuration)
            return;
        var voters = configuration.Intended.Members.Where(static member => member.IsVoter).ToList();
        var error = CommitQuorumValidator.ErrorOf(
            change.Size, voters.Count, voters.Exists(static voter => voter.IsWitness), _host.Settings.Region.Length > 0);
        if (error is null)
            RequestChange(configuration.Intended with { CommitQuorum = change.Size }, _host.Sender);
        else
            Refuse(_host.Sender, $"A commit quorum of {change.Size} was refused, because {error}.");
    }

    private void Start(ChangeSessions change)
    {
        if (incarnation.Core.Configuration is not { } configuration)
            return;
        if (Validate(change.Limits, configuration.Sessions) is { } error)
            Refuse(_host.Sender, $"The change of the session limits was refused: {error}");
        else
            RequestChange(configuration.Intended with { Sessions = change.Limits }, _host.Sender);
    }

    /// <summary>
    /// Asks a new member for its identity until it replies, because its node may still be starting and the request can be lost.
    /// </summary>
    private void RequestIdentity(PendingAddition adding)
    {
        var name = adding.Change.Name;
        if (!ReferenceEquals(_adding.GetValueOrDefault(name), adding))
            return;
        var left = adding.Deadline - _host.Clock;
        if (left <= TimeSpan.Zero)
        {
            _adding.Remove(name);
            Refuse(
                adding.ReplyTo,
                $"No replica named {name} has answered at that address. Start its node and the group on it, or correct the address.");
            return;
        }

        _host.Peers.RefAt(adding.Address).Tell(new GetIdentity(_host.Settings.Name), _host.Me);
        _host.Timers.StartSingleTimer(
            adding, adding, left < _host.Settings.IntroductionInterval ? left : _host.Settings.IntroductionInterval);
    }

    /// <summary>Handles a hello to the leader, which may come from a member that is being added.</summary>
    private void OnHello(BootstrapHello hello)
    {
        var name = MemberNames.NameOf(hello.Self);
        var earlier = incarnation.Core.Group.Succeeds(hello.Group) ? _adding.GetValueOrDefault(name) : null;

        // This comes first, because a replica that hears of a successor without its ancestry stops and restarts.
        if (earlier is not null)
            _host.Sender.Tell(SuccessorNotice.For(hello.Group, incarnation), _host.Me);
        membership.OnHello(hello);

        // A replica of an earlier epoch may drop its log now. It is asked again.
        if (earlier?.Deadline > _host.Clock + (2 * _host.Settings.IntroductionInterval))
            return;
        if (!_adding.Remove(name, out var adding))
            ReplaceWipedLearner(hello);
        else if ((Validate(hello, adding.Change.Step) ?? ForeignStorageError(hello)) is { } error)
            Refuse(adding.ReplyTo, error);
        else
            RequestChange(adding.Change, hello.Self, adding.ReplyTo);
    }

    /// <summary>Continues an addition with the node's new storage. The lost storage has never belonged to a voter.</summary>
    private void ReplaceWipedLearner(BootstrapHello hello)
    {
        if (_learners.FindWiped(hello) is not { } wiped)
            return;
        var step = wiped.IsWitness ? MembershipStep.AddWitness : MembershipStep.Add;
        if ((Validate(hello, step) ?? ForeignStorageError(hello) ?? VotersWithoutLease.RefusalOf(hello.Self, _host)) is not null)
            return;
        var intended = incarnation.Core.Configuration!.Intended;
        var fresh = hello.Self with { Role = wiped.Role, Priority = wiped.Priority };
        _correction = adminRequests.Amend(intended with { Members = [.. intended.Members.Select(one => one == wiped ? fresh : one)] });
    }

    private void CorrectAddresses()
    {
        if (incarnation.Core is not { Role: RoleKind.Leader, Configuration: { } configuration } core
            || _host.Peers.MembersIfMoved(incarnation.Self) is not { } members)
            return;

        // A pending change has its own member entries. Correct them once it is active.
        if (configuration is { IsJoint: true } or { Intent: not null } || membership.ConfiguredAt > core.CommitIndex)
        {
            CorrectAddressesLater();
            return;
        }

        _host.Log.Write(
            _host.RoutineLevel,
            "Group {0}: members have moved, so the configuration is updated with their new addresses: {1}.",
            _host.Settings.Name, string.Join(", ", members.Select(member => member.Address)));
        _correction = RequestChange(configuration.Intended with { Members = members }, ActorRefs.Nobody);
    }

    /// <summary>
    /// Schedules an attempt to replicate the session limits. In a group bootstrapped by the preview, each member uses the limits
    /// from its own settings until the log has the leader's limits.
    /// </summary>
    private void AgreeOnSessionsLater()
    {
        if (incarnation.Core is { Role: RoleKind.Leader, Configuration.Sessions: null })
            SessionsTimer.Start(10 * _host.Settings.Raft.HeartbeatInterval);
    }

    private void AgreeOnSessions()
    {
        if (incarnation.Core is { Role: RoleKind.Leader, Configuration: { Sessions: null, IsJoint: false } configuration } core
            && membership.ConfiguredAt <= core.CommitIndex)
        {
            _correction = RequestChange(configuration.Intended with { Sessions = _host.Settings.Sessions }, ActorRefs.Nobody);
        }

        AgreeOnSessionsLater();
    }

    /// <summary>
    /// Returns a member that may belong to the source of a clone. It refuses copies, but a new member is no copy. A region cannot follow
    /// the advice, because it adds a replica before it removes one. Its plan withholds such addresses instead.
    /// </summary>
    private Member? FindUnconfirmedMember(string added) => _host is { MayBeClone: true, Settings.Region.Length: 0 }
        ? incarnation.Core.Configuration?.Members.ToArray().FirstOrDefault(member => member.Identity != incarnation.Self
            && MemberNames.NameOf(member) != added && _host.Peers.ObservedAddressOf(member.Identity) is null
            && _host.Settings.Members.All(listed => listed.Name != MemberNames.NameOf(member)))
        : null;

    private void RequestChange(ChangeMembership change, Member? introduced, IActorRef requester)
    {
        if (incarnation.Core.Configuration is not { } configuration)
            return;
        var intended = configuration.Intended;
        var members = intended.Members.ToList();
        var index = members.FindIndex(member => MemberNames.NameOf(member) == change.Name);
        if (index < 0 && introduced is null)
        {
            Refuse(requester, $"No member is called {change.Name}: choose one of {string.Join(", ", members.Select(MemberNames.NameOf))}.");
            return;
        }

        if (change.Step is MembershipStep.Add or MembershipStep.Promote
            && VotersWithoutLease.RefusalOf(introduced ?? members[index], _host) is { } unbound)
        {
            Refuse(requester, unbound);
            return;
        }

        if (change.Step == MembershipStep.ChangePriority && change.Priority is < 0 or > Member.MaxPriority)
        {
            Refuse(requester, $"The priority must be between 0 and {Member.MaxPriority}, but was {change.Priority}.");
            return;
        }

        var role = change.Step == MembershipStep.AddLearner ? MemberRole.Learner : MemberRole.Voter;
        var existing = index >= 0 ? members[index] : null;
        if (existing is not null)
            members.RemoveAt(index);
        if (change.Step == MembershipStep.Promote)
            members.Add(existing! with { Role = role });
        else if (change.Step == MembershipStep.ChangePriority)
            members.Add(existing! with { Priority = (byte)change.Priority });
        else if (introduced is not null)
            members.Add(introduced with { Role = role, Priority = Math.Max(introduced.Priority, existing?.Priority ?? 0) });
        if (_host.Settings is { FollowMode: FollowMode.Moves, Region.Length: > 0 })
            members = WaitingMembers.Bypass(members, change, configuration);
        RequestChange(intended with { Members = members }, requester, change.Force);
    }

    private long RequestChange(MembershipIntent intent, IActorRef requester, bool force = false)
    {
        var number = adminRequests.Track(requester, intent.CommitQuorum != incarnation.Core.Configuration?.CommitQuorum);
        incarnation.Step(Input.ChangeRequested(number, intent, force));
        return number;
    }

    private void Refuse(IActorRef requester, string why) => requester.Tell(new AdministrationDone(false, false, why, null), _host.Me);

    /// <summary>Checks that the node's configured kind matches the request, and that its version can read this group's log.</summary>
    private string? Validate(BootstrapHello hello, MembershipStep step)
    {
        var name = MemberNames.NameOf(hello.Self);
        if (hello.Self.IsWitness != (step == MembershipStep.AddWitness))
        {
            return hello.Self.IsWitness
                ? $"{name} has started as a witness: add it as one, or remove \"witness\" from its entry in members."
                : $"{name} has started as a full member: put \"witness\" after the address in its own entry in members, and start it with "
                    + $"empty storage.";
        }

        if (hello.Self.IsWitness && incarnation.Core.Configuration?.Intended.CommitQuorum is > 0 and var quorum)
            return $"The group has a commit quorum of {quorum}, but a witness needs majorities. Change the commit quorum to 0 first.";

        return FeatureLevels.RefusalOf(name, hello.SupportedVersion, incarnation.RequiredLevel);
    }

    private static string? Validate(SessionOptions limits, SessionOptions? active)
    {
        if (GroupSettingsValidator.ValidationError(limits) is { } error)
            return error;
        return limits.MaxNameBytes < active?.MaxNameBytes
            ? $"max-name-bytes can't fall below {active.MaxNameBytes}, because existing sessions may have names of that length."
            : null;
    }

    /// <summary>A node with another group's storage would ignore all messages of this group, and neither side would notice.</summary>
    private string? ForeignStorageError(BootstrapHello hello) => hello.Group == default || hello.Group == incarnation.Core.Group
        ? null
        : incarnation.Core.Group.Succeeds(hello.Group) ? SuccessorNotice.DescribeRefusal(hello)
        : $"The storage of {MemberNames.NameOf(hello.Self)} belongs to another group of this name, {hello.Group}, but this group is "
            + $"{incarnation.Core.Group}. If you no longer need the other group's data, stop that node, wipe its disk, start it with "
            + "bootstrap = join, and add it again. In a shared database, delete only that member's rows.";

    /// <summary>A member that is being added, and the message of the timer that asks again for its identity.</summary>
    public sealed record PendingAddition(ChangeMembership Change, Address Address, IActorRef ReplyTo, TimeSpan Deadline) : ILocalMessage;
}
