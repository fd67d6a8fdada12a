using Akka.Smr.Protocol.Messages;

namespace Akka.Smr.Replicas.Requests;

/// <summary>
/// Decides from the members' answers, their reachability and the time whether the leader asks, waits, admits or rejects. It is pure, and an
/// explorer checks it. A command enters the log if no member objects, and these rules balance that against availability:
/// <list type="bullet">
/// <item>The leader briefly waits for each member that may be reachable, unless it has that member's current answer.</item>
/// <item>It waits longer for the confirmation of a quorum, because the group would be unavailable if the others stopped.</item>
/// <item>Every objection expires once its member has been away for the time of a restart, so a dead member blocks nothing.</item>
/// <item>Once a signature was admitted, no objection counts in this term. The log then has such a command, and a member that joins or
/// returns with older code must not block what all others use. Only a property that its state would lose is still held back.</item>
/// <item>A member that objects to a decision, but can run its command, gets leadership and decides that command with its own code.</item>
/// </list>
/// </summary>
internal static class AdmissionRules
{
    /// <summary>Decides about the pending commands of one signature.</summary>
    /// <param name="facts">The facts about the signature.</param>
    /// <param name="members">The other members, without witnesses.</param>
    /// <param name="answers">Receives the answers to keep, in the same order.</param>
    public static AdmissionVerdict Decide(in AdmissionFacts facts, ReadOnlySpan<MemberFacts> members, Span<SupportAnswer> answers)
    {
        var toAsk = 0U;
        var confirming = 0U;
        var objector = -1;
        var isAnyAwaited = false;
        var hasObjection = false;
        var isConfirmedByAll = true;
        for (var i = 0; i < members.Length; i++)
        {
            var isSilent = IsSilent(facts, members[i]);
            var answer = WithWait(facts, WithoutExpired(facts, members[i].Answer), isSilent);
            var isWorthAsking = !IsFinal(facts, answer) && !(isSilent && facts.IsAdmitted);
            if (isWorthAsking && facts.Now >= answer.AskAgainAt)
            {
                toAsk |= 1U << i;
                answer = answer with { AskAgainAt = facts.Now + facts.ReplyTimeout };
            }

            var isAwaited = facts.Now < answer.AwaitedUntil;
            var objects = InForce(facts, answer).Objection is not null;
            if (objects && !isAwaited)
                objector = i;
            if (answer.Objection is "")
                confirming |= 1U << i;
            isAnyAwaited |= isAwaited;
            hasObjection |= objects;
            isConfirmedByAll &= answer.IsConfirmation;
            answers[i] = answer;
        }

        var lacksQuorum = !facts.IsAdmitted && !hasObjection && !facts.IsQuorum(confirming);
        var step = objector >= 0 ? AdmissionStep.Reject
            : isAnyAwaited || (lacksQuorum && facts.WaitsForQuorum) ? AdmissionStep.Wait
            : AdmissionStep.Admit;
        return new AdmissionVerdict(step, toAsk, objector, lacksQuorum, isConfirmedByAll);
    }

    /// <summary>Decides about a command whose decision <see cref="Decide"/> would reject.</summary>
    /// <param name="facts">The facts about the signature of the decision's message.</param>
    /// <param name="members">The other members, with the answers that <see cref="Decide"/> has returned.</param>
    /// <param name="offers">Their answers about the command, in the same order.</param>
    /// <param name="isOverdue">True once the command has waited as long as a takeover may take.</param>
    public static AdmissionVerdict DecideObjected(
        in AdmissionFacts facts, ReadOnlySpan<MemberFacts> members, ReadOnlySpan<TakeoverOffer> offers, bool isOverdue)
    {
        var toAsk = 0U;
        var confirming = 0U;
        var successor = -1;
        var objector = -1;
        var isAnyAwaited = false;
        for (var i = 0; i < members.Length; i++)
        {
            var answer = members[i].Answer;
            if (answer.Objection is "")
                confirming |= 1U << i;
            else
                toAsk |= 1U << i;
            isAnyAwaited |= facts.Now < answer.AwaitedUntil;
            if (InForce(facts, answer).Objection is null || IsSilent(facts, members[i]))
                continue;

            // A member that stops is not protected until it returns. It usually returns with the leader's code.
            // A node may take many seconds to leave its cluster, so the shard waits only for a member that may still be running.
            var hasLostContact = answer.OutdatedSince is not null;
            var offer = hasLostContact ? TakeoverOffer.Unknown : offers[i];
            if (offer == TakeoverOffer.IsLeaving || (hasLostContact && isOverdue))
                continue;
            if (isOverdue || offer == TakeoverOffer.Declines)
                objector = i;
            else if (offer == TakeoverOffer.Accepts)
                successor = i;
            else
                isAnyAwaited = true;
        }

        var lacksQuorum = objector < 0 && !facts.IsQuorum(confirming);
        var step = successor >= 0 ? AdmissionStep.Transfer
            : isAnyAwaited || lacksQuorum ? AdmissionStep.Wait
            : objector >= 0 ? AdmissionStep.Reject
            : AdmissionStep.Admit;
        return new AdmissionVerdict(step, toAsk, successor >= 0 ? successor : objector, lacksQuorum, IsConfirmedByAll: false);
    }

    /// <summary>
    /// Returns true if a leader that need not leave may transfer leadership to a member. A leader that has offered a takeover would get it
    /// back from any member that can apply what it has objected to.
    /// </summary>
    public static bool AllowsTransfer(bool hasOffered, bool targetObjectsToo) => !hasOffered || targetObjectsToo;

    /// <summary>
    /// Returns a member's objections that are in force: one to all commands of the signature or null, and the properties that they must
    /// not fill. Both the rejections and the status come from here.
    /// </summary>
    public static (string? Objection, IReadOnlyList<string> Missing) InForce(in AdmissionFacts facts, SupportAnswer answer)
    {
        answer = WithoutExpired(facts, answer);
        var counts = answer.Objection is { Length: > 0 } && !facts.IsAdmitted;
        return (counts ? answer.Objection : null, answer.Missing ?? []);
    }

    /// <summary>Returns true if a member is not worth waiting for.</summary>
    public static bool IsSilent(in AdmissionFacts facts, in MemberFacts member) =>
        !member.HasContact && (!facts.IsTermNew || member.IsLostLeader);

    private static SupportAnswer WithoutExpired(in AdmissionFacts facts, SupportAnswer answer)
    {
        var hasObjected = answer.Objection is { Length: > 0 } || answer.Missing is not null;
        var hasExpired = hasObjected && facts.Now - answer.OutdatedSince >= facts.RestartTime;
        return hasExpired ? new SupportAnswer { AskAgainAt = answer.AskAgainAt } : answer;
    }

    // A member that has confirmed may be rolled back before the first such command is admitted.
    private static bool IsFinal(in AdmissionFacts facts, SupportAnswer answer) =>
        answer.IsConfirmation && (facts.IsAdmitted || answer.OutdatedSince is null);

    /// <summary>
    /// Begins a wait for a reachable member whose answer is unknown or outdated. While commands keep arriving, their questions keep the
    /// answer fresh, so the leader waits only once. It waits again after a pause, and after each silence.
    /// </summary>
    private static SupportAnswer WithWait(in AdmissionFacts facts, SupportAnswer answer, bool isSilent)
    {
        if (isSilent)
            return answer.Outdated(facts.Now) with { AwaitedUntil = null };
        var isCurrent = answer.Objection is not null && answer.OutdatedSince is null;
        var hasPaused = facts.Now - answer.AskAgainAt >= facts.ReplyTimeout;
        var mayBegin = answer.AwaitedUntil is null || hasPaused;
        return mayBegin && !isCurrent && !IsFinal(facts, answer)
            ? answer with { AskAgainAt = facts.Now, AwaitedUntil = facts.Now + facts.ReplyTimeout }
            : answer;
    }
}
