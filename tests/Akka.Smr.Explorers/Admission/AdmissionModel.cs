using Akka.Smr.Explorers.Slots;
using Akka.Smr.Replicas.Requests;

namespace Akka.Smr.Explorers.Admission;

/// <summary>
/// A deployment that adds a property to an actor's command, while the leader runs <see cref="AdmissionRules"/>. A member may be killed,
/// crash without closing its connection, stay down, or start slowly. Messages between members that are up take less than a tick.
/// </summary>
/// <param name="isKept">
/// False to explore the property's own signature. True for that of the command's type, with a property that the state keeps.
/// </param>
/// <param name="rollsBack">True if a member may also return with the old code.</param>
internal sealed class AdmissionModel(bool isKept, bool rollsBack)
{
    // Each of the two members may be awaited once, and again when its objection expires. The wait for a quorum may follow.
    private const int MaxWaitedTicks = (2 * 2) + AdmissionWorld.QuorumTicks;

    private static readonly string[] TheProperty = ["New"];
    private static readonly int[] Followers = [1, 2];

    /// <summary>Returns the number of states.</summary>
    public int Explore(Three<bool> areNew, byte stops, byte elections)
    {
        var first = new AdmissionWorld(new(new(areNew.First), default, default), stops, elections);
        return StateSearch.Exhaust(first.With(1, new(areNew.Second)).With(2, new(areNew.Third)), Steps);
    }

    private IEnumerable<AdmissionWorld> Steps(AdmissionWorld world)
    {
        CheckStatus(world);

        // A leader with the old code rejects a command that fills the property, and asks no member about it.
        if (world.Waited is not null)
        {
            yield return Decide(world);
        }
        else if (world.Nodes[0].IsNew && (isKept || !world.IsAdmitted))
        {
            yield return Decide(world with { Waited = 0, Fills = true });
            if (isKept)
                yield return Decide(world with { Waited = 0, Fills = false });
        }

        if (world.Nodes[1].InFlight == Message.None && world.Nodes[2].InFlight == Message.None)
            yield return world.Waited is null ? world.Later() : Decide(world.Later());
        foreach (var next in Followers.SelectMany(index => StepsOf(world, index)))
            yield return next;
    }

    private IEnumerable<AdmissionWorld> StepsOf(AdmissionWorld world, int index)
    {
        var node = world.Nodes[index];
        var disturbed = world.Waited is null ? world : world with { Waited = 0 };
        if (node.Phase == Phase.Down)
        {
            // After a crash, the leader learns that the connection is lost at the latest when the member returns.
            var started = node with { Phase = Phase.Starting, HasContact = true, Absence = null, Answer = Outdated(node) };
            yield return disturbed.With(index, started with { IsNew = true });
            if (rollsBack || !node.IsNew)
                yield return disturbed.With(index, started with { IsNew = false });
            yield return world.With(index, node with { HasContact = false });
            yield break;
        }

        yield return world.With(index, Deliver(node));
        yield return world.With(index, node with { Phase = Phase.Running, HasContact = true });
        if (world.Stops > 0)
        {
            disturbed = disturbed with { Stops = (byte)(world.Stops - 1) };
            yield return disturbed.With(index, Stopped(node));
            yield return disturbed.With(index, Stopped(node) with { Absence = 0, Answer = Outdated(node) });
        }

        if (world.Elections == 0 || !node.IsSettled)
            yield break;
        yield return Elect(world, index, world.Nodes[0]);
        if (world.Nodes[3 - index].Phase != Phase.Down)
            yield return Elect(world, index, Stopped(world.Nodes[0]) with { IsLostLeader = true });
    }

    private static SupportAnswer Outdated(Node node) => node.Answer.Outdated(AdmissionWorld.Now);

    private static Node Stopped(Node node) => node with
    {
        Phase = Phase.Down,
        Age = 0,
        InFlight = Message.None,
        Said = node.Said == Message.Objection ? Message.None : node.Said,
    };

    private static AdmissionWorld Elect(AdmissionWorld world, int winner, Node former)
    {
        var leader = new Node(world.Nodes[winner].IsNew);
        var next = new AdmissionWorld(new(leader, default, default), world.Stops, (byte)(world.Elections - 1)) { IsTermNew = true };
        return next.With(1, Unknown(former) with { IsLostLeader = former.IsLostLeader }).With(2, Unknown(world.Nodes[3 - winner]));

        static Node Unknown(Node node) => new(node.IsNew) { Phase = node.Phase, Age = node.Age, HasContact = false };
    }

    private Node Deliver(Node node) => node.InFlight switch
    {
        Message.None => node,
        Message.Question when node.Phase == Phase.Starting => node with { InFlight = Message.Postponement },
        Message.Question => node with { InFlight = node.IsNew ? Message.Confirmation : Message.Objection },
        Message.Postponement => node with { InFlight = Message.None, Answer = node.Answer.Postponed() },
        var said => node with
        {
            InFlight = Message.None,
            Said = said,
            Answer = said == Message.Confirmation ? node.Answer.Received("", [])
                : isKept ? node.Answer.Received("", TheProperty)
                : node.Answer.Received("It would lose the value.", []),
        },
    };

    /// <summary>Does what the leader does with a pending command.</summary>
    private AdmissionWorld Decide(AdmissionWorld world)
    {
        if (world is { IsAdmitted: true, IsConfirmedByAll: true })
            return Finish(world, isRejected: false);
        var facts = world.Facts;
        var members = Array.ConvertAll(Followers, index => FactsOf(world.Nodes[index]));
        var answers = new SupportAnswer[members.Length];
        var verdict = AdmissionRules.Decide(facts, members, answers);
        foreach (var index in Followers)
        {
            var node = world.Nodes[index];
            var isAsked = (verdict.ToAsk & (1U << (index - 1))) != 0;
            var isMissed = node is { Phase: Phase.Down, HasContact: false } && (!world.IsTermNew || node.IsLostLeader);
            world = world.With(index, node with
            {
                Answer = answers[index - 1],
                InFlight = isAsked && node is { Phase: not Phase.Down, InFlight: Message.None } ? Message.Question : node.InFlight,
                Absence = node.Absence ?? (isMissed ? 0 : null),
            });
        }

        var quorumWait = new QuorumWait(world.LacksQuorumSince, AdmissionWorld.Now)
            .Checked(verdict.LacksQuorum, AdmissionWorld.Now, AdmissionWorld.QuorumTicks * AdmissionWorld.Tick);
        world = world with { IsConfirmedByAll = isKept && verdict.IsConfirmedByAll, LacksQuorumSince = quorumWait.Since };
        if (verdict.Step == AdmissionStep.Wait)
            return world.Waited < MaxWaitedTicks ? world : throw Violation("BoundedWait", "a command still waits", world);
        var losesState = world.Fills && Array.Exists(answers, answer => AdmissionRules.InForce(facts, answer).Missing.Count > 0);
        return Finish(world, isRejected: verdict.Step == AdmissionStep.Reject || losesState);

        static MemberFacts FactsOf(Node node) => new(node.Answer, node.HasContact, node.IsLostLeader);
    }

    private static AdmissionWorld Finish(AdmissionWorld world, bool isRejected)
    {
        Node[] others = [world.Nodes[1], world.Nodes[2]];
        if (isRejected)
        {
            if (!world.Fills || Array.TrueForAll(others, static node => node.IsGone || node is { IsSettled: true, IsNew: true }))
                throw Violation("NoNeedlessRejection", "every member that is left can run the rejected command", world);
            if (!Array.Exists(others, node => IsShown(world, node)))
                throw Violation("StatusShowsObjections", "the status does not explain a rejection", world);
        }
        else if (world.Fills && Array.Exists(others, node => node is { IsSettled: true, IsNew: false } && !IsRolledBackLate(node)))
        {
            throw Violation("NoLostProperty", "a running member with the old code gets a filled property", world);
        }

        return world with { Waited = null, Fills = false, IsAdmitted = world.IsAdmitted || !isRejected };

        // Such a member replays the earlier commands without the property anyway.
        bool IsRolledBackLate(Node node) => world.IsAdmitted && node.Said == Message.Confirmation;
    }

    private void CheckStatus(AdmissionWorld world)
    {
        foreach (var node in Followers.Select(index => world.Nodes[index]))
        {
            if (node.Said == Message.Objection && (isKept || !world.IsAdmitted) && !IsShown(world, node))
                throw Violation("StatusShowsObjections", "the status omits the objection of a running member", world);
            if (node.IsGone && IsShown(world, node))
                throw Violation("StatusShowsObjections", "the status shows the objection of a member that is gone", world);
        }
    }

    private static bool IsShown(AdmissionWorld world, Node node) =>
        AdmissionRules.InForce(world.Facts, node.Answer) is (not null, _) or (_, [_, ..]);

    private static SafetyViolationException Violation(string property, string what, AdmissionWorld world) =>
        new(property, $"{what}, in {world}");
}
