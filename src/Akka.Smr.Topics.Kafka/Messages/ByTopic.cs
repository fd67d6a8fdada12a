namespace Akka.Smr.Topics.Kafka.Messages;

/// <summary>The part of a message that concerns the partitions of one topic.</summary>
internal sealed record ByTopic<T>(string Topic, T[] Partitions)
{
    // A command repeats the name for each partition, so a longer one would multiply the request's size.
    private const int MaxTopicLength = 512;

    public string Topic { get; } = Topic.Length <= MaxTopicLength
        ? Topic
        : throw new InvalidDataException($"A topic's name has {Topic.Length} characters, but the limit is {MaxTopicLength}.");
}

/// <summary>Converts between the nested lists of messages and the flat lists of commands.</summary>
internal static class ByTopic
{
    public static List<TResult> Flatten<T, TResult>(this ByTopic<T>[] topics, Func<string, T, TResult> convert) =>
        [.. topics.SelectMany(static topic => topic.Partitions, (topic, partition) => convert(topic.Topic, partition))];

    /// <summary>Makes a response in the shape of a request. The callback also gets the position in the flattened request.</summary>
    public static ByTopic<TResult>[] Answer<T, TResult>(this ByTopic<T>[] topics, Func<T, int, TResult> answer)
    {
        var position = 0;
        return Array.ConvertAll(
            topics, topic => new ByTopic<TResult>(topic.Topic, Array.ConvertAll(topic.Partitions, one => answer(one, position++))));
    }

    public static ByTopic<TResult>[] Nest<TResult>(
        this IEnumerable<(string Topic, int Partition)> partitions, Func<string, int, TResult> convert) =>
    [
        .. partitions.GroupBy(static one => one.Topic, one => convert(one.Topic, one.Partition), StringComparer.Ordinal)
            .Select(static topic => new ByTopic<TResult>(topic.Key, [.. topic])),
    ];
}
