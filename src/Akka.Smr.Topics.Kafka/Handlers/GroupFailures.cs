using Akka.Smr.Topics.Kafka.Wire;
using Akka.Smr.Topics.Protos;

namespace Akka.Smr.Topics.Kafka.Handlers;

/// <summary>
/// Translates a failed command of the replicated group into an error code. A failed query closes the connection instead. Every client
/// then retries at another node, whereas some take an error in metadata or offsets to mean that the data is gone.
/// </summary>
internal static class GroupFailures
{
    public static bool Includes(Exception failure) => failure is SmrRejectedException or SmrUnknownOutcomeException;

    /// <summary>Returns the command's reply, or one that is made from its failure.</summary>
    /// <param name="command">The running command.</param>
    /// <param name="retry">The error after which clients repeat this request.</param>
    /// <param name="reply">Makes the reply from an error code and a text.</param>
    /// <param name="unknown">The error for an unknown outcome, if repeating the request is not harmless.</param>
    public static async Task<T> Or<T>(this Task<T> command, KafkaError retry, Func<ErrorCode, string, T> reply, KafkaError? unknown = null)
    {
        try
        {
            return await command.ConfigureAwait(false);
        }
        catch (SmrRejectedException rejected)
        {
            return reply((ErrorCode)(rejected.Reason == SmrRejection.TooLarge ? KafkaError.MessageTooLarge : retry), rejected.Message);
        }
        catch (SmrUnknownOutcomeException failure)
        {
            return reply((ErrorCode)(unknown ?? retry), failure.Message);
        }
    }
}
