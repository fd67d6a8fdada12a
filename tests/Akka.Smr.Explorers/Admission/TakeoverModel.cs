using Akka.Smr.Explorers.Slots;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Replicas.Requests;

namespace Akka.Smr.Explorers.Admission;

/// <summary>
/// A deployment that replaces an aggregate's event, while the leader runs <see cref="AdmissionRules"/>. Both releases handle the command.
/// One member at a time may leave in order or crash, and return with either code. Balancing may ask for any transfer at any time.
/// </summary>
/// <param name="isMutual">True if the new release cannot apply the old event either.</param>
internal sealed class TakeoverModel(bool isMutual)
{
    // The answers about the event may be awaited before the takeover, and again when an objection expires.
    private const int MaxWaitedTicks = TakeoverWorld.PatienceTicks + 2;

    private static readonly int[] Followers = [1, 2];

    /// <summary>Returns the number of states.</summary>
    public int Explore(Three<bool> areNew, byte stops)
    {
        var first = new TakeoverWorld(new(new(areNew.First), default, default), stops);
        first = first.With(1, new(areNew.Second)).With(2, new(areNew.Third));
        return StateSearch.Exhaust(first, world => Steps(world).OfType<TakeoverWorld>());
    }

    /// <summary>A step is null if it logs the new event, after which no objection counts.</summary>
    private IEnumerable<TakeoverWorld?> Steps(TakeoverWorld world)
    {
        // The new release applies the old event, so the old leader's decisions are of no interest.
        if (world.Waited is not null || world.Nodes[0].IsNew || isMutual)
            yield return Decide(world with { Waited = world.Waited ?? 0 });
        if (!world.Nodes[1].IsAsked && !world.Nodes[2].IsAsked)
            yield return world.Waited is null ? world.Later() : Decide(world.Later());
        foreach (var next in Followers.SelectMany(index => StepsOf(world, index).Concat(ElectionsOf(world, index))))
            yield return next;
    }

    private static bool MayStop(TakeoverWorld world) => world.Stops > 0 && Array.TrueForAll(world.Nodes.ToArray(), node => node.IsSteady);

    private static Decider Stopped(Decider node) => node with
    {
        Phase = Phase.Down,
        Age = 0,
        IsLeaving = false,
        HasOffered = false,
        IsAskedAboutEvent = false,
        IsAskedToTakeOver = false,
    };

    private IEnumerable<TakeoverWorld> StepsOf(TakeoverWorld world, int index)
    {
        var node = world.Nodes[index];
        var changed = world.Waited is null ? world : world with { Waited = 0 };
        var disturbed = changed with { IsDisturbed = world.Waited is not null };
        var lost = node with { Answer = node.Answer.Outdated(AdmissionWorld.Now), Offer = TakeoverOffer.Unknown };
        if (node.Phase == Phase.Down)
        {
            var started = lost with { Phase = Phase.Starting, HasContact = true };
            yield return changed.With(index, started with { IsNew = true });
            if (!node.IsNew)
                yield return disturbed.With(index, started);
            yield break;
        }

        yield return world.With(index, Deliver(node, world.Nodes[0]));
        if (node.Phase == Phase.Starting)
            yield return (node.IsNew ? changed : disturbed).With(index, node with { Phase = Phase.Running });
        if (node.IsLeaving)
            yield return changed.With(index, Stopped(lost));
        if (!MayStop(world))
            yield break;
        var stops = (byte)(world.Stops - 1);
        yield return (changed with { Stops = stops }).With(index, node with { IsLeaving = true });
        yield return (disturbed with { Stops = stops }).With(index, Stopped(node));
        yield return (changed with { Stops = stops }).With(index, Stopped(lost));
    }

    private static IEnumerable<TakeoverWorld> ElectionsOf(TakeoverWorld world, int index)
    {
        var (leader, node) = (world.Nodes[0], world.Nodes[index]);
        if (!node.IsSteady)
            yield break;
        if (AdmissionRules.AllowsTransfer(leader.HasOffered, targetObjectsToo: node.IsNew == leader.IsNew))
            yield return world.With(index, node with { HasOffered = node.HasOffered || leader.HasOffered }).LedBy(index);
        if (!MayStop(world))
            yield break;
        world = world with { Stops = (byte)(world.Stops - 1), IsTakenOver = false };
        yield return world.With(0, leader with { IsLeaving = true }).LedBy(index);
        yield return world.With(0, Stopped(leader)).LedBy(index);
    }

    private bool Objects(Decider node, Decider leader) => node.IsNew != leader.IsNew && (isMutual || leader.IsNew);

    private Decider Deliver(Decider node, Decider leader)
    {
        var (isStarting, objects) = (node.Phase == Phase.Starting, Objects(node, leader));
        if (node.IsAskedAboutEvent)
        {
            var answer = isStarting ? node.Answer.Postponed() : node.Answer.Received(objects ? "The event has no handler." : "", []);
            return node with { IsAskedAboutEvent = false, HasContact = true, Answer = answer };
        }

        if (!node.IsAskedToTakeOver)
            return node;
        var offer = node.IsLeaving ? TakeoverOffer.IsLeaving
            : isStarting || !objects ? TakeoverOffer.Unknown
            : TakeoverOffer.Accepts;
        return node with { IsAskedToTakeOver = false, Offer = offer, HasOffered = node.HasOffered || offer == TakeoverOffer.Accepts };
    }

    /// <summary>Does what the leader does with a decision.</summary>
    private TakeoverWorld? Decide(TakeoverWorld world)
    {
        var answers = new SupportAnswer[Followers.Length];
        var verdict = AdmissionRules.Decide(world.Facts, FactsOf(world), answers);
        foreach (var index in Followers)
        {
            var node = world.Nodes[index];
            var isAsked = node.IsAskedAboutEvent || Reaches(verdict, index, node);
            world = world.With(index, node with { Answer = answers[index - 1], IsAskedAboutEvent = isAsked });
        }

        if (verdict.Step == AdmissionStep.Reject)
            verdict = Inquire(ref world);
        return verdict.Step switch
        {
            AdmissionStep.Wait => world.Waited <= MaxWaitedTicks ? world : throw Violation("BoundedWait", "a command still waits", world),
            AdmissionStep.Transfer => Transfer(world, verdict.Objector + 1),
            AdmissionStep.Reject => isMutual || world.IsDisturbed
                ? world.Idle()
                : throw Violation("BothReleasesServe", "a command that both releases handle is rejected", world),
            _ => Array.Exists(world.Nodes.ToArray(), IsStoppedByEvent)
                ? throw Violation("NoStoppedMember", "a running member gets an event that it cannot apply", world)
                : null,
        };

        bool IsStoppedByEvent(Decider node) =>
            node is { IsSteady: true, Age: AdmissionWorld.SettlingTicks } && Objects(node, world.Nodes[0]);
    }

    private static AdmissionVerdict Inquire(ref TakeoverWorld world)
    {
        world = world with { Inquired = world.Inquired ?? 0 };
        TakeoverOffer[] offers = [world.Nodes[1].Offer, world.Nodes[2].Offer];
        var verdict = AdmissionRules.DecideObjected(world.Facts, FactsOf(world), offers, world.Inquired == TakeoverWorld.PatienceTicks);
        if (!world.MayAskToTakeOver)
            return verdict;
        foreach (var index in Followers)
            world = world.With(index, world.Nodes[index] with { IsAskedToTakeOver = Reaches(verdict, index, world.Nodes[index]) });
        world = world with { MayAskToTakeOver = false };
        return verdict;
    }

    private static TakeoverWorld Transfer(TakeoverWorld world, int index)
    {
        var (leader, node) = (world.Nodes[0], world.Nodes[index]);
        if (node.Phase != Phase.Running || !AdmissionRules.AllowsTransfer(leader.HasOffered, targetObjectsToo: node.IsNew == leader.IsNew))
            return world.With(index, node with { Offer = TakeoverOffer.Declines });
        if (world.IsTakenOver)
            throw Violation("NoReturn", "leadership moves to an objector a second time", world);

        // A member may begin to leave after its offer. It then leaves as any leader does, to which the other steps lead too.
        return world.With(index, node with { IsLeaving = false }).LedBy(index) with { IsTakenOver = true };
    }

    private static bool Reaches(AdmissionVerdict verdict, int index, Decider node) =>
        (verdict.ToAsk & (1U << (index - 1))) != 0 && node.Phase != Phase.Down;

    private static MemberFacts[] FactsOf(TakeoverWorld world) =>
        [.. world.Nodes.ToArray().Skip(1).Select(static node => new MemberFacts(node.Answer, node.HasContact, IsLostLeader: false))];

    private static SafetyViolationException Violation(string property, string what, TakeoverWorld world) =>
        new(property, $"{what}, in {world}");
}
