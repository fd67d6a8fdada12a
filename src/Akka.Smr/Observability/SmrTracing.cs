using System.Diagnostics;
using Akka.Smr.Protocol.Messages;

namespace Akka.Smr.Observability;

/// <summary>
/// The activity source "Akka.Smr". A trace leads from the caller's span to that of the request, at the proxy, and from there, for a command, to
/// one at each replica that was asked for it: the leader's ends when the command is applied. Apart from them stands a span for each run of
/// entries that a state machine applies. All are null while nobody listens.
/// </summary>
internal static class SmrTracing
{
    /// <summary>The source's name.</summary>
    public const string SourceName = "Akka.Smr";

    private static readonly ActivitySource Source = new(SourceName, typeof(SmrTracing).Assembly.GetName().Version?.ToString());

    /// <summary>
    /// What the code on this thread is doing; null while nobody listens. Who sends is in no span that has ended, though its thread may be.
    /// </summary>
    public static Activity? CallersSpan => Source.HasListeners() && Activity.Current is { IsStopped: false } span ? span : null;

    /// <summary>A request has come to the proxy.</summary>
    /// <param name="group">The group.</param>
    /// <param name="isQuery">Whether it is taken for a query.</param>
    /// <param name="caller">The span in which it was sent; the default for none.</param>
    public static Activity? StartRequest(string group, bool isQuery, ActivityContext caller) =>
        Source.HasListeners() ? StartApart(isQuery ? "smr.query" : "smr.command", ActivityKind.Client, caller, group) : null;

    /// <summary>The request is answered.</summary>
    public static void EndRequest(Activity? request, SmrOutcome outcome, long index)
    {
        if (request is not null)
            EndApart(request, outcome.ToString(), outcome == SmrOutcome.Done, index);
    }

    /// <summary>A command has come to a replica.</summary>
    /// <param name="group">The group.</param>
    /// <param name="node">The member's name.</param>
    /// <param name="request">The request's span, as <see cref="Protocol.Messages.CommandBatch.Spans"/> has it.</param>
    public static Activity? StartReplication(string group, string node, string request)
    {
        if (!Source.HasListeners() || !ActivityContext.TryParse(request, traceState: null, isRemote: true, out var parent))
            return null;
        return StartApart("smr.replicate", ActivityKind.Server, parent, group)?.SetTag("smr.node", node);
    }

    /// <summary>The replica answers the command: it is applied, or this replica has nothing more to do with it.</summary>
    public static void EndReplication(Activity? replication, in Reply reply)
    {
        if (replication is not null)
            EndApart(replication, reply.Kind.ToString(), reply.Kind is not (ReplyKind.Refused or ReplyKind.Unknown), reply.At.Index.Value);
    }

    /// <summary>A state machine begins to apply entries; it ends when the activity is disposed of, in the same turn.</summary>
    public static Activity? StartApply(string group, long first, int count)
    {
        if (!Source.HasListeners())
            return null;
        GoOnWith(Activity.Current);
        var activity = Source.StartActivity("smr.apply");
        activity?.SetTag("smr.group", group);
        activity?.SetTag("smr.first_index", first);
        activity?.SetTag("smr.entries", count);
        return activity;
    }

    // Actors answer in another turn than they accept: what the thread is doing is neither this span's parent, nor changed by it.
    private static Activity? StartApart(string name, ActivityKind kind, ActivityContext parent, string group)
    {
        var current = Activity.Current;
        Activity.Current = null;
        var activity = Source.StartActivity(name, kind, parent);
        GoOnWith(current);
        return activity?.SetTag("smr.group", group);
    }

    private static void EndApart(Activity activity, string outcome, bool isDone, long index)
    {
        var current = Activity.Current;
        activity.SetTag("smr.outcome", outcome);
        activity.SetTag("smr.index", index);
        if (!isDone)
            activity.SetStatus(ActivityStatusCode.Error);
        activity.Stop();
        GoOnWith(current);
    }

    // Threads keep the span in which they were started, which for an actor system's is the application's start.
    private static void GoOnWith(Activity? current) => Activity.Current = current is { IsStopped: false } ? current : null;
}
