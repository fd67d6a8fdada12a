using System.Runtime.CompilerServices;
using System.Text.Json.Serialization.Metadata;
using Akka.Actor;
using Akka.Smr.Hosting.Dashboard;
using Akka.Smr.Hosting.Dashboard.Access;
using Akka.Smr.Hosting.Dashboard.Api;
using Akka.Smr.Topics.Clients;
using Akka.Smr.Topics.Consumers;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Akka.Smr.Topics.Hosting;

/// <summary>The routes of a group of topics, for the tool and the dashboard.</summary>
internal sealed class TopicsEndpoints : ITopicsEndpoints
{
    private const int MaxRecords = 100_000;

    private static readonly OpenFields Open = StatusFields.All
        .Open<TopicsView>("leader", "replicas", "in_sync_replicas", "losses")
        .Open<TopicView>("name")
        .Open<ConsumerGroupStatus>("name", "state")
        .Open<ConsumerOffsetStatus>("topic");

    public bool HasTopics(ActorSystem system, string group) => TopicGroups.FindStarted(system, group) is not null;

    public void Map(IEndpointRouteBuilder routes, JsonResponder responder, Func<HttpContext, string> groupOf)
    {
        var json = TopicsJson.Default;
        routes.MapGet("/topics", responder.HandleStatus(http => Serve(http, Status), Open));
        routes.MapGet("/topics/records", responder.Handle(http => Serve(http, Read), RouteLimit.Streams));
        routes.MapPost("/admin/topics/produce", responder.Handle(http => Serve(AuditLog.OmitBody(http), Produce), RouteLimit.Uploads));
        MapChange("create", json.NewTopic, static (topics, topic) => topics.Create(topic.Topic, topic.Partitions, topic.ToOptions()));
        MapChange("delete", json.NamedTopic, static (topics, request) => topics.Delete(request.Topic));
        MapChange("seek", json.SeekRequest, Seek);
        MapChange("abort", json.NamedTransaction, Abort);
        MapChange("delete-consumers", json.NamedConsumers, static (topics, request) => topics.DeleteGroup(request.ConsumerGroup));

        void MapChange<T>(string name, JsonTypeInfo<T> body, Func<TopicsClient, T, Task> change) =>
            routes.MapPost($"/admin/topics/{name}", responder.Handle(http => Serve(http, async (topics, _) =>
            {
                await change(topics, await Json.Read(http, body).ConfigureAwait(false)).ConfigureAwait(false);
                return Json.Of(new OperatorDone());
            })));

        async Task<IResult> Serve(HttpContext http, Func<TopicsClient, HttpContext, Task<IResult>> handler)
        {
            var (system, group) = (responder.Node.System, responder.Node.Group(groupOf(http)).Client.Group);
            if (!HasTopics(system, group))
                throw new BadRequestException($"The group {group} is not a group of topics.", StatusCodes.Status404NotFound);
            try
            {
                return await handler(ReplicatedTopics.Get(system).Client(group), http).ConfigureAwait(false);
            }
            catch (Exception refused) when (refused is TopicException or ArgumentException)
            {
                throw new BadRequestException(refused.Message);
            }
        }
    }

    private static async Task<IResult> Status(TopicsClient topics, HttpContext http) =>
        Results.Json(TopicsView.Of(await topics.Status(http.RequestAborted).ConfigureAwait(false)), TopicsJson.Default);

    private static async Task<IResult> Produce(TopicsClient topics, HttpContext http)
    {
        var request = await Json.Read(http, TopicsJson.Default.NewRecords).ConfigureAwait(false);
        if (request.Records is null || request.Records.Contains(null))
            throw new BadRequestException("records must be an array of objects");
        if (request.Records.Count > MaxRecords)
        {
            throw new BadRequestException(
                $"The request has {request.Records.Count} records, and the limit is {MaxRecords}. Send fewer in one request.",
                StatusCodes.Status413PayloadTooLarge);
        }

        // A refusal must not leave a part of the records stored.
        var records = request.Records.ConvertAll(record => record!.ToRecord(request.Topic));
        records.ForEach(record => topics.Partitioner.Prepare(record));
        if ((await topics.Describe(request.Topic).ConfigureAwait(false)).Options.Compact && records.Exists(static one => one.Key is null))
            throw new BadRequestException($"The topic \"{request.Topic}\" is compacted, so give every record a key.");
        var sends = records.ConvertAll(topics.Send);
        try
        {
            return Results.Json(new StoredRecords(await Task.WhenAll(sends).ConfigureAwait(false)), TopicsJson.Default);
        }
        catch (Exception failure) when (sends.Exists(static send => send.Exception?.InnerException is null or SmrUnknownOutcomeException))
        {
            return Json.Failed(StatusCodes.Status504GatewayTimeout, "unknown", $"Some of the records may be stored. {failure.Message}");
        }
    }

    private static async Task Abort(TopicsClient topics, NamedTransaction request)
    {
        if (!await topics.AbortTransaction(request.TransactionalId).ConfigureAwait(false))
            throw new BadRequestException($"The transactional id \"{request.TransactionalId}\" has no open transaction.");
    }

    private static async Task Seek(TopicsClient topics, SeekRequest request)
    {
        var position = await PositionAt(topics, request.Topic, request.To).ConfigureAwait(false);
        await topics.SetOffsets(request.Topic, request.ConsumerGroup, position.Offsets).ConfigureAwait(false);
    }

    private static async Task<IResult> Read(TopicsClient topics, HttpContext http)
    {
        var (topic, follows) = (http.Request.Query["topic"].ToString(), QueryValues.Flag(http.Request, "follow"));
        var place = (string?)http.Request.Query["from"] ?? "start";
        var from = await PositionAt(topics, topic, place).ConfigureAwait(false);

        // A reader from the start never sees the records that expired tombstones have deleted.
        var skipsTombstones = QueryValues.Flag(http.Request, "skip_expired_tombstones") || place == "start";
        return new JsonLines<RecordLine>(Lines, TopicsJson.Default.RecordLine) { IsRefusal = static failure => failure is TopicException };

        async IAsyncEnumerable<RecordLine> Lines([EnumeratorCancellation] CancellationToken ended)
        {
            var pages = new TopicReader(topics.Gateway, topic).Read(from, follows, skipsTombstones, ended);
            await foreach (var page in pages.ConfigureAwait(false))
            {
                foreach (var record in page)
                    yield return RecordLine.Of(record);
            }
        }
    }

    private static async Task<TopicPosition> PositionAt(TopicsClient topics, string topic, string? place)
    {
        if (place is "start" or "end")
        {
            var partitions = (await topics.Describe(topic).ConfigureAwait(false)).Partitions;
            return new(0, partitions.ToDictionary(static one => one.Partition, one => place == "start" ? one.Start : one.End));
        }

        var time = QueryValues.Time(place ?? "", "The position must be start, end or a time such as 2030-01-31T12:00:00Z");
        return await topics.PositionAt(topic, time).ConfigureAwait(false);
    }
}
