namespace Akka.Smr.Topics.Model;

/// <summary>The limits that decide the results of commands. They must be the same on every node, so they are not settings.</summary>
internal static class Limits
{
    /// <summary>The smallest <c>max-command-bytes</c> with which a node can use topics.</summary>
    public const int MessageBytes = 64 << 10;

    /// <summary>The size at which a page of a list ends.</summary>
    public const int PageBytes = 32 << 10;

    /// <summary>The number of topics in a page.</summary>
    public const int PageTopics = 128;

    /// <summary>The part of a message that is reserved for everything but its record batches.</summary>
    public const int EnvelopeBytes = 12 << 10;

    public const int TopicNameLength = 249;
    public const int GroupNameBytes = 255;
    public const int OffsetMetadataBytes = 4096;
    public const int PartitionsOfTopic = 1024;
    public const int Partitions = 10_000;
    public const int ActiveGroups = 10_000;
    public const int Members = 1024;
    public const int MinSessionMs = 1000;
    public const int MaxSessionMs = 30 * 60 * 1000;
    public const int TransactionalIdBytes = 1024;
    public const int OpenTransactions = 10_000;
    public const int MaxTransactionMs = 24 * 60 * 60 * 1000;

    /// <summary>The number of consumer groups, including those that have only offsets.</summary>
    public const int Groups = 100_000;

    /// <summary>The number of partitions and groups in a transaction, and that of its offsets. It bounds the work of a commit.</summary>
    public const int TransactionParts = 2048;

    /// <summary>The number of rows that one step of the cleaner handles for each of its tasks.</summary>
    public const int StepRows = 512;

    /// <summary>The size of the batches at which such a step ends.</summary>
    public const int StepBytes = 4 << 20;

    public static bool IsTopicName(string name) => name is { Length: > 0 and <= TopicNameLength } and not ("." or "..")
        && name.All(static one => char.IsAsciiLetterOrDigit(one) || one is '.' or '-' or '_');
}
