using System.Diagnostics;
using Akka.Smr.Protocol.Messages;

namespace Akka.Smr.Observability;

/// <summary>
/// The activity source "Akka.Smr". The caller's span is the parent of the request's span at the proxy. For a command, that span is the
/// parent of one span at each replica that received it; the leader's ends when the command is applied. A separate span covers each batch of
/// entries that a state machine applies, if the group asks for it. All spans are null without a listener.
/// </summary>
internal static class SmrTracing
{
    /// <summary>The source's name.</summary>
    public const string SourceName = "Akka.Smr";

    private static readonly ActivitySource Source = new(SourceName, typeof(SmrTracing).Assembly.GetName().Version?.ToString());

    /// <summary>
    /// The current span of the calling thread; null without a listener. A span that has ended is ignored, because a thread may still refer
    /// to one.
    /// </summary>
    public static Activity? CallersSpan => Source.HasListeners() && Activity.Current is { IsStopped: false } span ? span : null;

    /// <summary>Starts the span of a request at the proxy.</summary>
    /// <param name="group">The group.</param>
    /// <param name="isQuery">True if the proxy treats the request as a query.</param>
    /// <param name="caller">The caller's span; the default for none.</param>
    public static Activity? StartRequest(string group, bool isQuery, ActivityContext caller) =>
        Source.HasListeners() ? StartDetached(isQuery ? "smr.query" : "smr.command", ActivityKind.Client, caller, group) : null;

    /// <summary>Ends the span of a request.</summary>
    public static void EndRequest(Activity? request, SmrOutcome outcome, long index)
    {
        if (request is not null)
            EndDetached(request, outcome.ToString(), outcome == SmrOutcome.Done ? null : GroupMetrics.Name(outcome), index);
    }

    /// <summary>Starts the span of a command at a replica.</summary>
    /// <param name="group">The group.</param>
    /// <param name="node">The member's name.</param>
    /// <param name="request">The request's span, from <see cref="Protocol.Messages.CommandBatch.Spans"/>.</param>
    /// <param name="traceState">That span's <c>tracestate</c>; null for none.</param>
    public static Activity? StartReplication(string group, string node, string request, string? traceState)
    {
        if (!Source.HasListeners() || !ActivityContext.TryParse(request, traceState, isRemote: true, out var parent))
            return null;
        return StartDetached("smr.replicate", ActivityKind.Server, parent, group)?.SetTag("smr.node", node);
    }

    /// <summary>
    /// Ends the span of a command at a replica, when the command is applied or the replica has otherwise finished with it.
    /// </summary>
    public static void EndReplication(Activity? replication, in Reply reply)
    {
        if (replication is null)
            return;
        var error = reply.Kind switch
        {
            ReplyKind.Refused => "refused",
            ReplyKind.Unknown => "unknown",
            _ => null,
        };
        EndDetached(replication, reply.Kind.ToString(), error, reply.At.Index.Value);
    }

    /// <summary>
    /// Starts the span in which a state machine applies entries. Dispose of it before the actor handles its next message.
    /// </summary>
    public static Activity? StartApply(string group, long first, int count)
    {
        if (!Source.HasListeners())
            return null;
        RestoreCurrent(Activity.Current);
        var activity = Source.StartActivity("smr.apply");
        activity?.SetTag("smr.group", group);
        activity?.SetTag("smr.first_index", first);
        activity?.SetTag("smr.entries", count);
        return activity;
    }

    // An actor replies while handling a later message, so the thread's current span must neither become this span's parent nor be changed
    // by it.
    private static Activity? StartDetached(string name, ActivityKind kind, ActivityContext parent, string group)
    {
        var current = Activity.Current;
        Activity.Current = null;
        var activity = Source.StartActivity(name, kind, parent);
        RestoreCurrent(current);
        return activity?.SetTag("smr.group", group);
    }

    private static void EndDetached(Activity activity, string outcome, string? error, long index)
    {
        var current = Activity.Current;
        activity.SetTag("smr.outcome", outcome);
        activity.SetTag("smr.index", index);
        if (error is not null)
            activity.SetTag("error.type", error).SetStatus(ActivityStatusCode.Error);
        activity.Stop();
        RestoreCurrent(current);
    }

    // A thread keeps the span in which it was started. For the threads of an actor system, that is the span of the application's start-up.
    private static void RestoreCurrent(Activity? current) => Activity.Current = current is { IsStopped: false } ? current : null;
}
