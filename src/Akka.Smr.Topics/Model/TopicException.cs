using Akka.Actor;
using Akka.Smr.Topics.Model;
using Akka.Smr.Topics.Protos;

namespace Akka.Smr.Topics;

/// <summary>The reason for a <see cref="TopicException"/>. The numbers below 1000 are Kafka's error codes.</summary>
public enum TopicError
{
    /// <summary>No error.</summary>
    None = 0,

    /// <summary>The next record was deleted before it was read, or the offset is after the end.</summary>
    OffsetOutOfRange = 1,

    /// <summary>The topic or partition does not exist.</summary>
    UnknownTopicOrPartition = 3,

    /// <summary>A record, or all outputs of one input together, do not fit a command.</summary>
    MessageTooLarge = 10,

    /// <summary>The topic's name is invalid.</summary>
    InvalidTopic = 17,

    /// <summary>The consumer group has another kind of member: only some call Process, or use the range assignor.</summary>
    InconsistentGroupProtocol = 23,

    /// <summary>A topic of this name exists.</summary>
    TopicAlreadyExists = 36,

    /// <summary>The number of partitions is invalid.</summary>
    InvalidPartitions = 37,

    /// <summary>The topic cannot have these options.</summary>
    InvalidConfig = 40,

    /// <summary>All topics together would have too many partitions.</summary>
    PolicyViolation = 44,

    /// <summary>The consumer group has members.</summary>
    NonEmptyGroup = 68,

    /// <summary>The consumer group does not exist.</summary>
    GroupIdNotFound = 69,

    /// <summary>There are too many members or active consumer groups.</summary>
    GroupMaxSizeReached = 81,

    /// <summary>A record for a compacted topic has no key.</summary>
    InvalidRecord = 87,

    /// <summary>The reader has seen records that a restore, recovery or promotion has lost, or the topic was created again.</summary>
    RecordsLost = 1000,

    /// <summary>The reader of a compacted topic was so slow that it has missed the deletion of keys.</summary>
    TombstonesExpired = 1001,
}

/// <summary>The group has refused a request about topics. The request had no effect.</summary>
/// <param name="error">The reason.</param>
/// <param name="message">The cause and the remedy.</param>
public sealed class TopicException(TopicError error, string message) : AkkaException(message)
{
    /// <summary>The reason.</summary>
    public TopicError Error { get; } = error;

    internal static TopicException UnknownTopic(string topic) =>
        new(TopicError.UnknownTopicOrPartition, $"The topic \"{topic}\" does not exist. Create it first.");

    /// <summary>Explains an error for which the state machine has sent no detail.</summary>
    internal static TopicException Of(ErrorCode error, string action) => new((TopicError)error, $"Cannot {action}: " + error switch
    {
        ErrorCode.UnknownTopicOrPartition => "the topic or partition does not exist. Create it first.",
        ErrorCode.OffsetOutOfRange => "the offset is after the end of its partition.",
        ErrorCode.InvalidRecord => "the topic is compacted, so give every record a key.",
        ErrorCode.RecordsLost => "a restore, recovery or promotion has lost the record, or the topic was created again.",
        ErrorCode.NonEmptyGroup => "the consumer group has members. Stop them first.",
        ErrorCode.InconsistentGroupProtocol => "its members must all call Process, or all use the range assignor. Use another group.",
        ErrorCode.GroupMaxSizeReached => $"a consumer group can have {Limits.Members} members, and the topics {Limits.ActiveGroups} "
            + $"groups with members and {Limits.Groups} in all. Stop some consumers, or delete unused groups.",
        _ => $"{error}.",
    });

    internal static void ThrowIf(ErrorCode error, string action, string detail = "")
    {
        if (error != ErrorCode.None)
            throw detail.Length > 0 ? new TopicException((TopicError)error, detail) : Of(error, action);
    }
}
