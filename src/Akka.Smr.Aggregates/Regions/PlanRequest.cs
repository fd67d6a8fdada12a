using Akka.Actor;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Plans;
using Akka.Smr.Aggregates.Protocol.Serialization;
using Akka.Smr.Clients;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>
/// A request to group 0 whose reply is the plan. A plan that is too large for one reply is read in pages, transparently to the caller. Each
/// page is requested from the completion of the previous one, so only one request is in flight and no actor is needed.
/// </summary>
internal sealed class PlanRequest(IActorRef coordinator, object message, MessageKind kind, RequestCompletion completion) : RequestCompletion
{
    // In Base64, the initial page size fits the default max-command-bytes and the minimum page size fits its lower bound. Only the replica
    // knows its limit, so the size is found by halving.
    private const int InitialPageBytes = 88 * 1024;
    private const int MinPageBytes = 88;

    // The number of times that the plan may change during the read before the request fails.
    private const int MaxRestarts = 16;

    private readonly List<byte> _bytes = [];
    private int _pageBytes = InitialPageBytes;
    private int _restarts;
    private long _stamp;

    // The result that was received instead of the plan; null until then.
    private SmrResult<object?>? _unreadable;

    public static void Send(IActorRef coordinator, object message, MessageKind kind, RequestCompletion completion) =>
        coordinator.Submit(message, kind, new PlanRequest(coordinator, message, kind, completion));

    public static Task<SmrResult<T>> Ask<T>(
        SmrClient coordinator, object message, MessageKind kind, CancellationToken cancellationToken = default)
    {
        var (proxy, completion, result) = coordinator.NewCall<T>(cancellationToken);
        Send(proxy, message, kind, completion);
        return result;
    }

    /// <summary>Returns true if a request was executed but its reply could not be delivered.</summary>
    public static bool IsUnreadable(in SmrResult<object?> result) =>
        result is { Outcome: SmrOutcome.Unknown, Unknown: UnknownReason.UnreadableReply };

    public override void Answer(in SmrResult<object?> result)
    {
        if (_unreadable is null && !IsUnreadable(result))
        {
            completion.Answer(result);
        }
        else if (_unreadable is null)
        {
            _unreadable = result;
            RequestPage();
        }
        else if (result.Value is PlanPage page)
        {
            OnPage(page, result);
        }
        else if (IsUnreadable(result) && _pageBytes > MinPageBytes)
        {
            _pageBytes /= 2;
            RequestPage();
        }
        else
        {
            GiveUp(result.Detail);
        }
    }

    private void RequestPage()
    {
        // After a command, the plan must reflect that command. A query keeps its requested consistency.
        var read = new ReadPlan(_bytes.Count, _pageBytes);
        object request = kind == MessageKind.Command
            ? new SmrQuery(read, ReadConsistency.Linearizable)
            : message is SmrQuery query ? new SmrQuery(read, query.Consistency) : read;
        coordinator.Submit(request, MessageKind.Query, this);
    }

    private void OnPage(PlanPage page, in SmrResult<object?> result)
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

        if (_restarts > MaxRestarts)
            GiveUp("the plan changes faster than its pages can be read.");
        else if (_bytes.Count < page.Length)
            RequestPage();
        else
            Finish(result, page);
    }

    private void Finish(in SmrResult<object?> result, PlanPage last)
    {
        RegionPlan plan;
        try
        {
            plan = PackedPlan.Read([.. _bytes]);
        }
        catch (Exception malformed)
        {
            // This runs inside the group's proxy, which other requests depend on, so it must not throw.
            GiveUp(malformed.Message);
            return;
        }

        var original = (message as SmrQuery)?.Message ?? message;
        var known = (original as GetPlan)?.Known ?? (original as NodeHeartbeat)?.Known;
        var update = new PlanUpdate(plan.Version > known ? plan : null)
        {
            IsFromMovedNode = last.IsFromMovedNode,
            LastShard = last.LastShard,
        };
        completion.Answer(result with { Value = known is null ? plan : update });
    }

    /// <summary>
    /// Fails with an unknown outcome, never with the outcome of a page read: an executed command must not be reported as rejected.
    /// </summary>
    private void GiveUp(string? reason) =>
        completion.Answer(
            Results.Unknown(UnknownReason.UnreadableReply, $"{_unreadable?.Detail} Reading the plan in pages also failed: {reason}"));
}
