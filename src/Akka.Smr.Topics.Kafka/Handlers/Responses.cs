using Akka.Smr.Topics.Kafka.Wire;
using Akka.Smr.Topics.Protos;

namespace Akka.Smr.Topics.Kafka.Handlers;

/// <summary>Makes the parts that several responses have.</summary>
internal static class Responses
{
    /// <summary>The bits of all operations on each kind of resource, because every user may do everything.</summary>
    public const int TopicOperations = 0b1101_1111_1000, GroupOperations = 0b1_0100_1000, ClusterOperations = 0b1_1111_1010_0000;

    /// <summary>Stands for operations that the client has not asked for.</summary>
    public const int OperationsOmitted = int.MinValue;

    private const int MaxMessageLength = 1000;

    public static Ack Refusal(KafkaError error, string text) => new() { Error = (ErrorCode)error, Detail = text };

    public static Ack UnknownTopic(string name) => Refusal(KafkaError.UnknownTopicOrPartition, $"The topic \"{name}\" does not exist.");

    /// <summary>Returns an error's text, or null for none. It may quote the request, so it is shortened to fit a string.</summary>
    public static string? Message(string text) => NullIfEmpty(text[..Math.Min(text.Length, MaxMessageLength)]);

    public static string? NullIfEmpty(string text) => text.Length == 0 ? null : text;

    /// <summary>Answers elements that each need a command or a query. They run one at a time.</summary>
    public static async Task<TResult[]> InTurn<T, TResult>(this IEnumerable<T> items, Func<T, Task<TResult>> answer)
    {
        var results = new List<TResult>();
        foreach (var item in items)
            results.Add(await answer(item).ConfigureAwait(false));
        return [.. results];
    }
}
