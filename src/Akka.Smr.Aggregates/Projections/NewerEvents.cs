using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Regions;
using Akka.Smr.Clients;
using Akka.Smr.Retries;
using Akka.Smr.Values.Json.Evolution;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Aggregates.Projections;

/// <summary>An event that this node's code cannot read, or reads only in part.</summary>
/// <param name="Loss">Names the type, or the members whose values are lost. It has no content of the event.</param>
/// <param name="Body">The application's event, as it is stored.</param>
internal sealed record PartialRead(string Loss, byte[] Body);

/// <summary>
/// Finds the events that newer code has written. A runner must leave those to another node, because it would store less than they have. If
/// no replica of the source reads an event whole either, the application has removed the member or the type. One task uses it at a time.
/// </summary>
internal sealed class NewerEvents(ProjectionContext context)
{
    private const int MaxAnswers = 1024;

    // The time for which the only node with newer code may be down. After a rollback, no node reads the event.
    private static readonly TimeSpan TrustedFor = TimeSpan.FromMinutes(5);

    // The time at which a replica has last read each loss whole.
    private readonly Dictionary<string, TimeSpan> _newer = [];

    // The UTC ticks up to which a feed's events with a loss are known to be former ones.
    private readonly Dictionary<(string Source, int Feed, string Loss), long> _former = [];

    /// <summary>
    /// Returns true if an event needs newer code. Throws if its group is unavailable, or if the event is recent and a replica cannot tell.
    /// </summary>
    public async Task<bool> IsNewer(ProjectedEvent read, CancellationToken cancellation)
    {
        if (read.Partial is not { } partial)
            return false;
        if (_newer.TryGetValue(partial.Loss, out var confirmedAt) && context.Clock.Now - confirmedAt < TrustedFor)
            return true;
        var source = (read.Event as AggregateEvent)?.Region ?? context.Projection.Source;
        var key = (source, read.At.Feed, partial.Loss);
        var publishedAt = read.PublishedAt(context.System.Scheduler);
        if (_former.TryGetValue(key, out var upTo) && publishedAt <= upTo)
            return false;

        var askedAt = context.System.Scheduler.Now.UtcTicks;
        var answers = context.Projection.IsOfRegion
            ? await AskShard(source, read.At.Feed, partial.Body, cancellation).ConfigureAwait(false)
            : await AskActor(context.Smr.Client(source), new CheckPublishedEvent(partial.Body), cancellation).ConfigureAwait(false);
        var isNewer = Judge(answers, partial);
        if (_newer.Count + _former.Count >= MaxAnswers)
        {
            _newer.Clear();
            _former.Clear();
        }

        if (isNewer == true)
        {
            _newer[partial.Loss] = context.Clock.Now;
            return true;
        }

        _former[key] = isNewer is null ? askedAt - TrustedFor.Ticks : askedAt;
        if (isNewer is null && publishedAt > _former[key])
        {
            var cause = answers.Exists(static answer => answer is int)
                ? "cannot check the event, because it has a type that akka.smr.allowed-payload-types lacks"
                : "does not answer";
            throw new SmrRejectedException(
                SmrRejection.Unavailable,
                $"This node cannot read {partial.Loss}, and a member of \"{source}\" that may have newer code {cause}. The event waits "
                + $"until it is {TrustedFor.TotalMinutes} minutes old.");
        }

        return false;
    }

    /// <summary>Returns an answer for each member, which is null if the member is silent or has failed.</summary>
    private static async Task<List<object?>> AskMembers(
        SmrClient group, IReadOnlyList<string> members, object query, CancellationToken cancellation)
    {
        var (proxy, caller, asked) = group.NewCall<List<SmrResult<object?>>>(cancellation);
        proxy.QueryMembers(query, members, caller);
        var answers = await asked.ValueOrThrow(cancellation).ConfigureAwait(false);
        return [.. answers.Select(static answer => answer.Value), .. new object?[members.Count - answers.Count]];
    }

    private static async Task<List<object?>> AskActor(SmrClient actor, CheckPublishedEvent query, CancellationToken cancellation)
    {
        var status = await actor.Status(cancellation).ConfigureAwait(false);
        List<string> members = [.. status.Members.Where(static member => member.Kind != "witness").Select(static member => member.Address)];
        return await AskMembers(actor, members, query, cancellation).ConfigureAwait(false);
    }

    /// <summary>
    /// Returns true if a replica has newer code, false if none has, and null if one cannot tell. A replica that may not deserialize the
    /// event has newer code if it lacks fewer of the event's names than this node.
    /// It has none if it lacks as many, unless that is zero.
    /// </summary>
    private bool? Judge(List<object?> answers, PartialRead partial)
    {
        var unknown = UnknownNames.CountIn(context.System.Serialization, partial.Body);
        if (answers.Exists(answer => answer is true || (answer is int count && count < unknown)))
            return true;
        return answers.Count > 0 && answers.TrueForAll(answer => answer is false || (answer is int && unknown > 0)) ? false : null;
    }

    /// <summary>Asks the first shard about an event of the history, or of a shard that is gone.</summary>
    private async Task<List<object?>> AskShard(string region, int shard, byte[] body, CancellationToken cancellation)
    {
        var query = new CheckEvent(body) { TakesCount = true };
        var shards = await context.Sources.Feeds.First(source => source.Name == region).Feeds(cancellation).ConfigureAwait(false);
        var number = shards.ContainsKey(shard) ? shard : shards.Keys.First();
        var ofLeader = await shards[number].Query<object>(query, ReadConsistency.Linearizable, cancellation).ConfigureAwait(false);
        cancellation.ThrowIfCancellationRequested();

        // A replica of version 2.0.0 fails the query for a type that is not allowed.
        if (ofLeader.Outcome != SmrOutcome.Failed && ofLeader.ValueOrThrow() is true)
            return [true];

        // During a rollout, the leadership often passes from the event's writer to old code.
        var members = RegionExtension.Find(context.System, region)!.Plan.AddressesOf(number);
        return await AskMembers(shards[number], members, query, cancellation).ConfigureAwait(false);
    }
}
