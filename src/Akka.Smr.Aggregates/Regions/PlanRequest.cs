using Akka.Actor;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Plans;
using Akka.Smr.Aggregates.Protocol.Serialization;
using Akka.Smr.Clients;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>
/// A request to group 0 that is answered with the plan. If that is too large for one reply it is read in pages, and whoever has asked is answered as if it
/// had fitted. One question is under way at a time, and each is asked in the answer to the one before: so it needs no actor.
/// </summary>
internal sealed class PlanRequest(IActorRef keepers, object message, MessageKind handling, RequestCompletion asker) : RequestCompletion
{
    // As Base64 a first page fits the default of max-command-bytes, and the least one its minimum. Only the replica knows its limit, so the size is found by halving.
    private const int FirstPageBytes = 88 * 1024;
    private const int LeastPageBytes = 88;

    // How often the plan may change under the reader, before the asker is told.
    private const int MostRestarts = 16;

    private readonly List<byte> _bytes = [];
    private int _pageBytes = FirstPageBytes;
    private int _restarts;
    private long _stamp;

    // What was said in place of the plan; null until then.
    private SmrResult<object?>? _unreadable;

    public static void Send(IActorRef keepers, object message, MessageKind handling, RequestCompletion asker) =>
        keepers.Submit(message, handling, new PlanRequest(keepers, message, handling, asker));

    public static Task<SmrResult<T>> Ask<T>(SmrClient keepers, object message, MessageKind handling, CancellationToken cancellationToken = default)
    {
        var (proxy, asker, result) = keepers.NewCall<T>(cancellationToken);
        Send(proxy, message, handling, asker);
        return result;
    }

    /// <summary>Whether a request was done, and its reply could not be told.</summary>
    public static bool IsUnreadable(in SmrResult<object?> result) => result is { Outcome: SmrOutcome.Unknown, Unknown: UnknownReason.UnreadableReply };

    public override void Answer(in SmrResult<object?> result)
    {
        if (_unreadable is null && !IsUnreadable(result))
        {
            asker.Answer(result);
        }
        else if (_unreadable is null)
        {
            _unreadable = result;
            AskForPage();
        }
        else if (result.Value is PlanPage page)
        {
            Take(page, result);
        }
        else if (IsUnreadable(result) && _pageBytes > LeastPageBytes)
        {
            _pageBytes /= 2;
            AskForPage();
        }
        else
        {
            GiveUp(result.Rejection == SmrRejection.NotHandled ? "a member of group 0 is of an older version, which has none." : result.Detail);
        }
    }

    private void AskForPage()
    {
        // After a command the plan must show what it has done. A query keeps the consistency with which it was asked.
        var read = new ReadPlan(_bytes.Count, _pageBytes);
        object question = handling == MessageKind.Command ? new SmrQuery(read, ReadConsistency.Linearizable) : message is SmrQuery query ? new SmrQuery(read, query.Consistency) : read;
        keepers.Submit(question, MessageKind.Query, this);
    }

    private void Take(PlanPage page, in SmrResult<object?> result)
    {
        if (_bytes.Count == 0 || page.Stamp == _stamp)
        {
            _stamp = page.Stamp;
            _bytes.AddRange(page.Bytes);
        }
        else
        {
            _bytes.Clear();
            _restarts++;
        }

        if (_restarts > MostRestarts)
            GiveUp("it changes faster than they are read.");
        else if (_bytes.Count < page.Length)
            AskForPage();
        else
            Finish(result);
    }

    private void Finish(in SmrResult<object?> result)
    {
        RegionPlan plan;
        try
        {
            plan = PackedPlan.Read([.. _bytes]);
        }
        catch (Exception malformed)
        {
            // This runs within the group's proxy, which others need.
            GiveUp(malformed.Message);
            return;
        }

        var asked = (message as SmrQuery)?.Message ?? message;
        var known = (asked as GetPlan)?.Known ?? (asked as NodeHeartbeat)?.Known;
        asker.Answer(result with { Value = known is null ? plan : new PlanUpdate(plan.Version > known ? plan : null) });
    }

    /// <summary>Never with the outcome of a page: a command that was done must not be told as rejected.</summary>
    private void GiveUp(string? why) =>
        asker.Answer(Results.Unknown(UnknownReason.UnreadableReply, $"{_unreadable?.Detail} Nor could the plan be read in pages: {why}"));
}
