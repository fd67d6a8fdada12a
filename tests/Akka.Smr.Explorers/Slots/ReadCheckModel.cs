using System.Numerics;
using Akka.Smr.Storage.Slots;

namespace Akka.Smr.Explorers.Slots;

/// <summary>A mistake that <see cref="ReadCheckModel"/> can make.</summary>
public enum ReadCheckMistake
{
    None,

    /// <summary>A member skips its check although it saw other claims than the reader.</summary>
    ConfirmationsIgnoreClaims,
    ResponsesDoNotWait,
    ChangedClaimsAreIgnored,
    EarlierCheckCounts,
    ReaderIgnoresOwnClaim,
}

/// <summary>
/// Three slots whose holders run <see cref="DelegatedCheck"/>. Slot 0 leads term 1, and never steps down by itself. A successor takes any
/// slot at any moment, and the former holder keeps running, or pauses for any time. The newest holders of any two slots elect a leader of
/// term 2, which acknowledges a write at once. The first holder of one slot makes two requests. Messages arrive in any order, repeatedly or
/// never. The reader's checks begin, read and return in separate steps.
/// </summary>
/// <remarks>
/// In every step, the reader may name no claims, and a member may ignore named ones, as one with a divided database does. A leader's
/// periodic round is such a request, without a check.
/// </remarks>
/// <param name="reader">The reader's slot: 0 for the leader, or 1 for a follower.</param>
/// <param name="mistake">The planted mistake.</param>
internal sealed class ReadCheckModel(int reader, ReadCheckMistake mistake = ReadCheckMistake.None)
{
    private const int Size = 3;
    private const int MaxRequests = 2;

    /// <summary>True once the reads of a request that names claims were answered.</summary>
    public bool HasAnswered { get; private set; }

    /// <summary>Checks that no read is answered in term 1 that has arrived after the write.</summary>
    public int Explore() => StateSearch.Exhaust(
        new State { Seen = FingerprintOf(0) },
        state => Enumerable.Range(0, Size).SelectMany(slot => Holders(state, slot)).Concat(Reads(state)).Concat(Checks(state)));

    private static bool Has(int bits, int index) => ((bits >> index) & 1) == 1;

    private static ulong FingerprintOf(int taken) => (ulong)taken + 1;

    private static RoundId IdOf(int request) => new(1, request + 1);

    private IEnumerable<State> Holders(State state, int slot)
    {
        var bit = 1 << slot;
        var isTaken = Has(state.Taken, slot);
        yield return state with { Taken = state.Taken | bit };

        // The fence of writes lets only the newest holder vote, and a successor loads the votes of its slot. A follower asks only the
        // leader, so it does not matter whether the third holder knows its vote.
        var isAsked = slot != reader && (reader == 0 || slot == 0);
        var isKnown = !isTaken && (isAsked || slot == reader);
        yield return state with { Voted = state.Voted | bit, FirstHasVoted = state.FirstHasVoted | (isKnown ? bit : 0) };
        for (var index = 0; isAsked && index < state.Sent; index++)
        {
            var request = state.Requests[index];
            var firstAnswers = !Has(state.FirstHasVoted, slot) && (!isTaken || MaySkip(request.Named, state.Taken & ~bit));
            var successorAnswers = isTaken && slot != 0 && !Has(state.Voted, slot);
            if (firstAnswers || successorAnswers)
                yield return state.With(index, request with { IsAnswered = true });
        }
    }

    /// <summary>A former holder's last check may have seen any of the takeovers of other slots.</summary>
    private bool MaySkip(ulong named, int others) => mistake == ReadCheckMistake.ConfirmationsIgnoreClaims
        ? named != 0
        : Enumerable.Range(0, 1 << Size).Any(seen => DelegatedCheck.MaySkip(named, FingerprintOf(seen & others)));

    private IEnumerable<State> Reads(State state)
    {
        var isInTerm = !Has(state.FirstHasVoted, reader);
        if (isInTerm && state.Sent < MaxRequests)
        {
            yield return Send(state, state.Seen);
            yield return Send(state, 0);
            if (reader == 0 && state.Sent > 0)
                yield return state with { Sent = MaxRequests, Seen = 0 };
        }

        for (var index = 0; index < state.Sent; index++)
        {
            var request = state.Requests[index];
            var verdict = state.Rule.Judge(IdOf(index));
            var counts = verdict == ResponseVerdict.Count
                || (verdict == ResponseVerdict.Hold && mistake == ReadCheckMistake.ResponsesDoNotWait);

            // A leader's round also confirms the earlier ones.
            if (isInTerm && request.IsAnswered && counts)
                yield return state with { Confirmed = state.Confirmed | (reader == 0 ? (2 << index) - 1 : 1 << index) };
            if (!Has(state.Confirmed, index) || (index >= state.Checked && mistake != ReadCheckMistake.ReaderIgnoresOwnClaim))
                continue;
            HasAnswered |= request.Named != 0;
            if (request.IsAfterWrite)
                throw new SafetyViolationException("Linearizable", $"The reads of request {index} are stale: {state}");
        }
    }

    private static State Send(State state, ulong seen)
    {
        var (id, sent) = (IdOf(state.Sent), state.Sent + 1);
        var rule = state.Rule.OnRequested(id, seen);
        var request = new Request(rule.NamedBy(id), IsAfterWrite: BitOperations.PopCount((uint)state.Voted) >= 2);
        state = state.With(state.Sent, request);
        return state with { Rule = rule, Sent = sent, Requested = sent, Seen = sent < MaxRequests ? state.Seen : 0 };
    }

    /// <summary>The renewal of a claim may start a check at any time.</summary>
    private IEnumerable<State> Checks(State state)
    {
        if (state.Running is not var (covered, found))
        {
            yield return state with { Running = (state.Requested, 0) };
        }
        else if (found == 0)
        {
            if (!Has(state.Taken, reader))
                yield return state with { Running = (covered, FingerprintOf(state.Taken)) };
        }
        else
        {
            var last = mistake == ReadCheckMistake.EarlierCheckCounts ? state.Requested : covered;
            var compared = mistake == ReadCheckMistake.ChangedClaimsAreIgnored ? state.Rule.Named : found;
            var rule = state.Rule.OnChecked(IdOf(last - 1), compared);
            yield return state with { Rule = rule, Seen = state.Sent < MaxRequests ? found : 0, Checked = covered, Running = null };
        }
    }

    private readonly record struct Request(ulong Named, bool IsAfterWrite, bool IsAnswered = false);

    /// <param name="Taken">The slots that have a successor, as bits.</param>
    /// <param name="Voted">The slots that have voted in term 2.</param>
    /// <param name="FirstHasVoted">Those whose first holder knows that.</param>
    /// <param name="Seen">The reader's fingerprint, while it has a request to make.</param>
    /// <param name="Rule">The reader's state.</param>
    /// <param name="Requests">The reader's requests, in order.</param>
    /// <param name="Sent">Their number.</param>
    /// <param name="Confirmed">Those that the core has confirmed, as bits.</param>
    /// <param name="Requested">The number of those that the next check covers.</param>
    /// <param name="Checked">The number of those whose check has passed.</param>
    /// <param name="Running">The running check, with zero until the database has answered.</param>
    private readonly record struct State(
        int Taken, int Voted, int FirstHasVoted, ulong Seen, DelegatedCheck Rule, Three<Request> Requests, int Sent, int Confirmed,
        int Requested, int Checked, (int Covered, ulong Found)? Running)
    {
        public State With(int index, Request request) => this with { Requests = Requests.With(index, request) };
    }
}
