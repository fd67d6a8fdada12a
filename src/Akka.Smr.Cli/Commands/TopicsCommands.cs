using System.CommandLine;
using System.Text.Json.Nodes;
using Akka.Smr.Cli.Http;
using Akka.Smr.Cli.Output;

namespace Akka.Smr.Cli.Commands;

/// <summary>The commands under <c>topics</c>.</summary>
internal sealed class TopicsCommands(Verbs verbs)
{
    private const string Position = "start, end or a time such as 2030-01-31T12:00:00Z";

    private readonly Argument<string> _topic = Parameters.Name("topic", "The topic's name.");
    private readonly Option<string?> _group = Parameters.Text("--group", "name", "The group that stores the topics. By default, topics.");

    public Command Define() => new("topics", "Create, inspect, write and read topics.")
    {
        verbs.Create("list", "Show the topics, the replicas that are in sync, and the lag of consumer groups.", [_group], List),
        verbs.Create("describe", "Show a topic's partitions, and the position of each consumer group.", [_topic, _group], Describe),
        Create(),
        verbs.Create("delete", "Delete a topic with its records and offsets.", [_topic, _group], Delete),
        Produce(),
        Consume(),
        Seek(),
        DeleteConsumers(),
        Abort(),
    };

    private static string RetentionOf(JsonNode topic)
    {
        string?[] limits =
        [
            topic.Is("compact") ? "latest of each key" : null,
            topic.Number("retention_ms") is >= 0 and var time ? $"{TimeSpan.FromMilliseconds(time).TotalHours:0.####} h" : null,
            topic.Number("retention_bytes") is >= 0 and var bytes ? $"{Printer.Size(bytes)} per partition" : null,
        ];
        return string.Join(", ", limits.OfType<string>().DefaultIfEmpty("everything"));
    }

    private static string SizeOf(params IEnumerable<JsonNode> partitions) =>
        Printer.Size(partitions.Sum(static partition => partition.Number("bytes") ?? 0));

    private static string LineOf(JsonNode record)
    {
        return $"{(DateTimeOffset)record["at"]!:yyyy-MM-dd HH:mm:ss.fff'Z'}  {record.Number("partition")}:{record.Number("offset")}  "
            + $"{Show(record["key"])}  {Show(record["value"])}";

        static string Show(JsonNode? data) => data is null ? "(null)" : data.Text("text") ?? $"base64:{data.Text("base64")}";
    }

    private Target GroupOf(Invocation call) => Target.Group(call.Get(_group) ?? "topics");

    private async Task List(Invocation call)
    {
        var status = await call.Api.Get(GroupOf(call).Route("topics"));
        call.Printer.Result(status, () =>
        {
            call.Printer.Table(["Leader", "Replicas", "In sync"], [[status.Text("leader"), Names("replicas"), Names("in_sync_replicas")]]);
            call.Printer.Table(["Topic", "Partitions", "Size", "Keeps"], status.Items("topics").Select(static object?[] (topic) =>
                [topic.Text("name"), topic.Items("partitions").Count, SizeOf(topic.Items("partitions")), RetentionOf(topic)]));
            call.Printer.Table(
                ["Consumer group", "State", "Members", "Lag"],
                status.Items("consumer_groups").Select(static object?[] (group) =>
                    [group.Text("name"), group.Text("state"), group.Number("members"), group.Number("lag")]));
            if (status.Items("open_transactions") is { Count: > 0 } open)
            {
                call.Printer.Table(["Open transaction", "Age (s)", "Timeout (s)", "Partitions"], open.Select(static object?[] (one) =>
                [
                    one.Text("transactional_id"), one.Number("age_ms") / 1000, one.Number("timeout_ms") / 1000, one.Number("partitions"),
                ]));
            }

            status.Texts("losses").ForEach(call.Printer.Warn);
        });

        string Names(string field) => string.Join(", ", status.Texts(field));
    }

    private async Task Describe(Invocation call)
    {
        var (name, status) = (call.Get(_topic), await call.Api.Get(GroupOf(call).Route("topics")));
        var topic = status.Items("topics").Find(each => each.Text("name") == name)
            ?? throw new CommandException(ExitCode.Refused, $"The topic \"{name}\" does not exist. See: smr topics list");
        var offsets = status.Items("consumer_groups").SelectMany(group => group.Items("offsets").Where(at => at.Text("topic") == name)
            .Select(at => new { ConsumerGroup = group.Text("name"), Position = at })).ToList();
        call.Printer.Result(new { Topic = topic, Offsets = offsets }, () =>
        {
            call.Printer.Line($"{name} keeps: {RetentionOf(topic)}.");
            call.Printer.Table(
                ["Partition", "Start", "End", "Size", "Possibly lost from"],
                topic.Items("partitions").Select(static object?[] (one) =>
                    [one.Number("partition"), one.Number("start"), one.Number("end"), SizeOf(one), one.Number("lost_from")]));
            call.Printer.Table(["Consumer group", "Partition", "Offset", "Lag", "Deleted unread"], offsets.Select(static object?[] (one) =>
            [
                one.ConsumerGroup, one.Position.Number("partition"), one.Position.Number("offset") is >= 0 and var offset ? offset : null,
                one.Position.Number("lag"), one.Position.Number("missed"),
            ]));
        });
    }

    private Command Create()
    {
        var partitions = new Option<int>("--partitions") { Description = "The number of partitions.", DefaultValueFactory = static _ => 1 };
        var compact = Parameters.Flag("--compact", "Keep only the latest record of each key.");
        var hours = new Option<long?>("--retention-hours")
        {
            Description = "The age at which records are deleted; -1 for never. Default: 168, or never with --compact.",
        }.Within(-1, 1_000_000);
        var bytes = Parameters.Count("--retention-bytes", "bytes", "The size of a partition beyond which its oldest records are deleted.");
        return verbs.Create("create", "Create a topic.", [_topic, partitions, compact, hours, bytes, _group], async call =>
        {
            await call.Api.Post(GroupOf(call), "admin/topics/create", new
            {
                Topic = call.Get(_topic),
                Partitions = call.Get(partitions),
                Compact = call.Get(compact),
                RetentionMs = call.Get(hours) < 0 ? -1 : call.Get(hours) * TimeSpan.MillisecondsPerHour,
                RetentionBytes = call.Get(bytes),
            });
            call.Printer.Done($"The topic {call.Get(_topic)} is ready.");
        });
    }

    private async Task Delete(Invocation call)
    {
        await call.Confirm($"This deletes all records of {call.Get(_topic)}, and the offsets of its consumer groups.");
        await call.Api.Post(GroupOf(call), "admin/topics/delete", new { Topic = call.Get(_topic) });
        call.Printer.Done($"Deleted the topic {call.Get(_topic)}.");
    }

    private Command Produce()
    {
        var separator = Parameters.Text("--key-separator", "text", "Ends the key, with which each line then begins.");
        return verbs.Create("produce", "Write each line of the input as a record.", [_topic, separator, _group], async call =>
        {
            var (lines, stored) = (call.ReadLines(), 0);
            try
            {
                while (await lines.WaitToReadAsync(call.Cancellation))
                {
                    // The lines that have arrived during the last request share the next.
                    var records = new List<object>();
                    for (var size = 0; size < 1 << 18 && lines.TryRead(out var line); size += line.Length + 64)
                        records.Add(RecordOf(line, call.Get(separator), stored + records.Count + 1));
                    await call.Api.Post(GroupOf(call), "admin/topics/produce", new { Topic = call.Get(_topic), Records = records });
                    stored += records.Count;
                }
            }
            catch (CommandException failure)
            {
                // Repeating the command is no longer safe once a line is stored.
                var code = stored > 0 && failure.Code == ExitCode.Unavailable ? ExitCode.Unknown : failure.Code;
                throw new CommandException(code, $"{failure.Message} Lines stored before that: {stored}.");
            }

            call.Printer.Done($"Records stored: {stored}.");
        });

        // The input's decoder replaces invalid bytes, which would silently change the record.
        static object RecordOf(string line, string? separator, int number) => line.Contains('\uFFFD', StringComparison.Ordinal)
            ? throw new CommandException(ExitCode.Refused, $"Line {number} is not text. Write binary data with a Kafka client.")
            : separator is null ? new { Value = line }
            : line.Split(separator, 2) is [var key, var value] ? new { Key = key, Value = value }
            : throw new CommandException(ExitCode.Refused, $"Line {number} does not contain the key separator [{separator}].");
    }

    private Command Consume()
    {
        var from = Parameters.Text("--from", "position", $"Where to begin: {Position}. Default: start.");
        var follow = new Option<bool>("--follow", "-f") { Description = "Keep printing new records until interrupted." };
        var skip = Parameters.Flag("--skip-expired-tombstones", "Begin at a time although later deletions of keys have expired.");
        return verbs.Create("consume", "Print a topic's records, one per line.", [_topic, from, follow, skip, _group], async call =>
        {
            var route = GroupOf(call).Route(
                "topics/records", ("topic", call.Get(_topic)), ("from", call.Get(from)), ("follow", call.Get(follow)),
                ("skip_expired_tombstones", call.Get(skip)));
            try
            {
                await foreach (var record in call.Api.GetLines(route, isEndless: call.Get(follow)))
                    call.Printer.Line(call.Printer.IsJson ? Printer.Compact(record) : LineOf(record));
            }
            catch (OperationCanceledException) when (call.Get(follow))
            {
                // An interruption is the normal end.
            }
        });
    }

    private Command Seek()
    {
        var (consumers, to) = (Parameters.Name("consumers", "The consumer group."), Parameters.Name("position", $"One of {Position}."));
        return verbs.Create("seek", "Move the offsets of a consumer group without members.", [_topic, consumers, to, _group], async call =>
        {
            var request = new { Topic = call.Get(_topic), ConsumerGroup = call.Get(consumers), To = call.Get(to) };
            await call.Confirm($"{request.ConsumerGroup} will skip or repeat records of {request.Topic}.");
            await call.Api.Post(GroupOf(call), "admin/topics/seek", request);
            call.Printer.Done($"Moved {request.ConsumerGroup} to {request.To}.");
        });
    }

    private Command Abort()
    {
        var id = Parameters.Name("transactional-id", "The producer's transactional.id, as smr topics list shows it.");
        return verbs.Create("abort", "Abort the open transaction of a Kafka producer.", [id, _group], async call =>
        {
            await call.Confirm($"This discards the uncommitted records of {call.Get(id)}, and its producer must be restarted.");
            await call.Api.Post(GroupOf(call), "admin/topics/abort", new { TransactionalId = call.Get(id) });
            call.Printer.Done($"Aborted the transaction of {call.Get(id)}.");
        });
    }

    private Command DeleteConsumers()
    {
        const string Description = "Delete a consumer group without members, and its offsets.";
        var consumers = Parameters.Name("consumers", "The consumer group.");
        var prefix = Parameters.Flag("--prefix", "Delete all consumer groups without members whose names begin with the given one.");
        return verbs.Create("delete-consumers", Description, [consumers, prefix, _group], async call =>
        {
            List<string> names = call.Get(prefix) ? await IdleConsumers(call, call.Get(consumers)) : [call.Get(consumers)];
            if (names.Count > 0)
                await call.Confirm($"This deletes the offsets of {(names is [var only] ? only : $"{names.Count} consumer groups")}.");
            foreach (var name in names)
                await call.Api.Post(GroupOf(call), "admin/topics/delete-consumers", new { ConsumerGroup = name });
            call.Printer.Done($"Consumer groups deleted: {names.Count}.");
        });
    }

    private async Task<List<string>> IdleConsumers(Invocation call, string prefix) =>
    [
        .. (await call.Api.Get(GroupOf(call).Route("topics"))).Items("consumer_groups")
            .Where(static group => group.Number("members") == 0).Select(static group => group.Text("name")).OfType<string>()
            .Where(name => name.StartsWith(prefix, StringComparison.Ordinal)),
    ];
}
