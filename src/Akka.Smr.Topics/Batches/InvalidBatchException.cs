namespace Akka.Smr.Topics.Batches;

/// <summary>Why a batch is refused. The values are Kafka's error codes.</summary>
internal enum BatchFault : short
{
    /// <summary>The length or the checksum is wrong. A client may retry.</summary>
    Corrupt = 2,
    TooLarge = 10,
    UnsupportedFormat = 43,
    UnsupportedCodec = 76,

    /// <summary>The checksum is correct, but the content breaks a rule of the format.</summary>
    InvalidRecord = 87,
}

/// <summary>The only exception that reading or validating a batch throws.</summary>
internal sealed class InvalidBatchException(BatchFault fault, string message, Exception? cause = null) : FormatException(message, cause)
{
    public BatchFault Fault { get; } = fault;
}
