using Akka.Actor;
using Akka.Event;
using Akka.Smr.Model.Settings;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Sessions;
using Akka.Smr.Runtime;

namespace Akka.Smr.Replicas.Membership;

/// <summary>
/// Handles requests to add, promote and remove members, and to change the group's replicated parameters. The leader turns each request into
/// a complete target membership, which the core then carries out. Every change starts from the current target, so that it cannot
/// accidentally undo another change.
/// </summary>
internal sealed class MemberChanges(IReplicaIncarnation life, AdminRequests operators, MembershipStatus standing)
{
    private readonly ReplicaContext _host = life.Host;
    private readonly SortedDictionary<string, ReplicaSignals.StillAdding> _adding = new(StringComparer.Ordinal);

    // The request id of the leader's own change, which updates the addresses of moved members or sets the session limits.
    private long _correction;

    /// <summary>True if the change in progress is the leader's own, which finishes soon.</summary>
    public bool IsCorrecting => operators.IsAwaited(_correction);

    public void Begin(ChangeMembership change)
    {
        if (change.Step is MembershipStep.Promote or MembershipStep.Remove or MembershipStep.ChangePriority)
        {
            Intend(change, null, _host.Sender);
            return;
        }

        // A member is identified by its name and its storage id, and only the new member can report its storage id.
        if (!Address.TryParse(change.Address, out var address) || change.Name.Length == 0)
        {
            Refuse(_host.Sender, "A member to be added needs a name and the address of its node, as in akka.tcp://store@10.0.0.4:4051.");
            return;
        }

        var adding = new ReplicaSignals.StillAdding(change, address, _host.Sender, _host.Clock + (_host.Settings.RequestTimeout / 2));
        if (_adding.TryAdd(change.Name, adding))
            AskWhoItIs(adding);
        else
            Refuse(_host.Sender, $"{change.Name} is being added already. Wait until it is a member.");
    }

    public void Begin(ChangeLease change)
    {
        if (change.Terms is { } terms && GroupSettingsValidator.ComplaintAbout(terms, _host.Settings.Raft) is { } wrong)
            Refuse(_host.Sender, $"The lease change was refused: {wrong}.");
        else if (life.Core.Configuration is { } configuration)
            Intend(configuration.Intended with { Lease = change.Terms }, _host.Sender);
    }

    public void Begin(ChangeSessions change)
    {
        if (life.Core.Configuration is not { } configuration)
            return;
        if (WhatIsWrongWith(change.Limits, configuration.Sessions) is { } wrong)
            Refuse(_host.Sender, $"The change of the session limits was refused: {wrong}");
        else
            Intend(configuration.Intended with { Sessions = change.Limits }, _host.Sender);
    }

    /// <summary>
    /// Asks a new member for its identity until it replies, because its node may still be starting and the request can be lost.
    /// </summary>
    public void AskWhoItIs(ReplicaSignals.StillAdding adding)
    {
        var name = adding.Change.Name;
        if (!ReferenceEquals(_adding.GetValueOrDefault(name), adding))
            return;
        var left = adding.GiveUpAt - _host.Clock;
        if (left <= TimeSpan.Zero)
        {
            _adding.Remove(name);
            Refuse(adding.Asker, $"No replica named {name} has answered at that address. Start its node and the group on it, or correct the address.");
            return;
        }

        _host.Book.RefAt(adding.Address).Tell(new GetIdentity(_host.Settings.Name), _host.Me);
        _host.Timers.StartSingleTimer(adding, adding, left < _host.Settings.IntroductionInterval ? left : _host.Settings.IntroductionInterval);
    }

    /// <summary>Handles a hello, which may come from a member that is being added.</summary>
    public void Hear(BootstrapHello introduction)
    {
        var name = MemberNames.NameOf(introduction.Self);
        if (!_adding.Remove(name, out var adding))
            return;
        var own = life.Core.Group;
        if (WhatIsWrongWith(introduction, adding.Change.Step) is { } wrong)
            Refuse(adding.Asker, wrong);
        else if (introduction.Group == default || introduction.Group == own)
            Intend(adding.Change, introduction.Self, adding.Asker);
        else
            Refuse(adding.Asker, ForeignDisk(name, introduction.Group, own));
    }

    /// <summary>Fails all additions whose member has not reported its identity yet. No change has been made for them.</summary>
    public void GiveUpAdding(string why, bool tryAgain)
    {
        foreach (var adding in _adding.Values)
            adding.Asker.Tell(new AdministrationDone(false, false, why, life.Leader?.Leader) { TryAgain = tryAgain }, _host.Me);
        _adding.Clear();
    }

    /// <summary>
    /// Schedules a configuration change that records the new addresses of moved members, for replicas that join later and have only the
    /// log. The delay combines several simultaneous moves into one change.
    /// </summary>
    public void CorrectAddressesLater()
    {
        var correct = ReplicaSignals.CorrectAddresses.Instance;
        if (!_host.Timers.IsTimerActive(correct) && life.Core.Role == RoleKind.Leader && _host.Book.Moved(life.Self) is not null)
            _host.Timers.StartSingleTimer(correct, correct, 10 * _host.Settings.Raft.HeartbeatInterval);
    }

    public void CorrectAddresses()
    {
        if (life.Core is not { Role: RoleKind.Leader, Configuration: { } configuration } core || _host.Book.Moved(life.Self) is not { } members)
            return;

        // A pending change has its own member entries. Correct them once it is active.
        if (configuration is { IsJoint: true } or { Intent: not null } || standing.ConfiguredAt > core.CommitIndex)
        {
            CorrectAddressesLater();
            return;
        }

        _host.Log.Info(
            "Group {0}: members have moved, so the configuration is updated with their new addresses: {1}.",
            _host.Settings.Name, string.Join(", ", members.Select(member => member.Address)));
        _correction = Intend(configuration.Intended with { Members = members }, ActorRefs.Nobody);
    }

    /// <summary>
    /// Schedules an attempt to replicate the session limits. In a group bootstrapped by an earlier version, each member uses the limits
    /// from its own settings until all members can read the leader's limits from the log.
    /// </summary>
    public void AgreeOnSessionsLater()
    {
        var agree = ReplicaSignals.AgreeOnSessions.Instance;
        if (life.Core is { Role: RoleKind.Leader, Configuration.Sessions: null })
            _host.Timers.StartSingleTimer(agree, agree, 10 * _host.Settings.Raft.HeartbeatInterval);
    }

    public void AgreeOnSessions()
    {
        if (life.Core is { Role: RoleKind.Leader, Configuration: { Sessions: null, IsJoint: false } configuration } core
            && standing.ConfiguredAt <= core.CommitIndex && core.CommonVersion >= EntryCodec.SessionLimitsVersion)
        {
            _correction = Intend(configuration.Intended with { Sessions = _host.Settings.Sessions }, ActorRefs.Nobody);
        }

        AgreeOnSessionsLater();
    }

    private void Intend(ChangeMembership change, Member? introduced, IActorRef asker)
    {
        if (life.Core.Configuration is not { } configuration)
            return;
        var intended = configuration.Intended;
        var members = intended.Members.ToList();
        var place = members.FindIndex(member => MemberNames.NameOf(member) == change.Name);
        if (place < 0 && introduced is null)
        {
            Refuse(asker, $"No member is called {change.Name}: choose one of {string.Join(", ", members.Select(MemberNames.NameOf))}.");
            return;
        }

        if (change.Step == MembershipStep.ChangePriority && change.Priority is < 0 or > Member.MaxPriority)
        {
            Refuse(asker, $"The priority must be between 0 and {Member.MaxPriority}, but was {change.Priority}.");
            return;
        }

        var role = change.Step == MembershipStep.AddLearner ? MemberRole.Learner : MemberRole.Voter;
        var present = place >= 0 ? members[place] : null;
        if (present is not null)
            members.RemoveAt(place);
        if (change.Step == MembershipStep.Promote)
            members.Add(present! with { Role = role });
        else if (change.Step == MembershipStep.ChangePriority)
            members.Add(present! with { Priority = (byte)change.Priority });
        else if (introduced is not null)
            members.Add(introduced with { Role = role, Priority = Math.Max(introduced.Priority, present?.Priority ?? 0) });
        Intend(intended with { Members = members }, asker, change.Force);
    }

    private long Intend(MembershipIntent intent, IActorRef asker, bool force = false)
    {
        var number = operators.Await(asker);
        life.Step(Input.ChangeRequested(number, intent, force));
        return number;
    }

    private void Refuse(IActorRef asker, string why) => asker.Tell(new AdministrationDone(false, false, why, null), _host.Me);

    /// <summary>Checks that the node's configured kind matches the request, and that its version can read this group's log.</summary>
    private string? WhatIsWrongWith(BootstrapHello introduction, MembershipStep step)
    {
        var name = MemberNames.NameOf(introduction.Self);
        if (introduction.Self.IsWitness != (step == MembershipStep.AddWitness))
        {
            return introduction.Self.IsWitness
                ? $"{name} has started as a witness: add it as one, or remove \"witness\" from its entry in members."
                : $"{name} has started as a full member: put \"witness\" after the address in its own entry in members, and start it with empty storage.";
        }

        if (life.Core.CommonVersion >= EntryCodec.CheckedVersion && introduction.SupportedVersion < EntryCodec.CheckedVersion)
            return $"{name} runs a version of Akka.Smr that can't read this group's log: update it first.";

        return life.Core.Configuration is { Sessions: not null } && introduction.SupportedVersion < EntryCodec.SessionLimitsVersion
            ? $"{name} runs a version of Akka.Smr that can't read this group's configuration: update it first."
            : null;
    }

    private string? WhatIsWrongWith(SessionOptions limits, SessionOptions? inForce)
    {
        if (GroupSettingsValidator.ComplaintAbout(limits) is { } complaint)
            return complaint;
        if (limits.MaxNameBytes < inForce?.MaxNameBytes)
            return $"max-name-bytes can't fall below {inForce.MaxNameBytes}, because existing sessions may have names of that length.";
        return inForce is null && !(life.Core.CommonVersion >= EntryCodec.SessionLimitsVersion)
            ? "not all members have confirmed that they can read session limits. Upgrade members that run an earlier version, and start those that are down."
            : null;
    }

    /// <summary>A node with another group's storage would ignore all messages of this group, and neither side would notice.</summary>
    private static string ForeignDisk(string name, GroupId theirs, GroupId own) =>
        $"The storage of {name} belongs to another group of this name, {theirs}, but this group is {own}. Stop that node, wipe its disk, start it with bootstrap = join, and add it again.";
}
