using System.Text;
using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Runtime.Protobuf;
using Akka.Smr.Serialization;
using Akka.Smr.TestKit.Network;

namespace Akka.Smr.Product.Simulation.Oracle;

/// <summary>A proxy's command that the network has delivered twice.</summary>
/// <param name="Node">The proxy's node.</param>
/// <param name="SentAt">The time at which the proxy sent it.</param>
/// <param name="Payload">The serialized command.</param>
internal sealed record RepeatedCommand(string Node, TimeSpan SentAt, ReadOnlyMemory<byte> Payload)
{
    /// <summary>Returns the commands in a frame of Akka.Remote.</summary>
    public static IEnumerable<RepeatedCommand> In(ArrivedFrame frame)
    {
        // AkkaProtocolMessage.payload, AckAndEnvelopeContainer.envelope, RemoteEnvelope.message
        var message = Field(Field(Field(frame.Frame.Memory, 1), 2), 2);
        var serializer = new SmrSerializer((ExtendedActorSystem)frame.To.Node.System);
        string[] manifests =
            [serializer.Manifest(new CommandBatch([])), serializer.Manifest(new MessageBatch([])), CompressedMessageCodec.Manifest];
        return Requests(Field(message, 1).ToArray(), Encoding.UTF8.GetString(Field(message, 3).Span))
            .Select(request => new RepeatedCommand(frame.From.Node.Name, new TimeSpan(frame.SentAt), request.Payload));

        IEnumerable<Request> Requests(byte[] bytes, string manifest) =>
            (manifests.Contains(manifest) ? serializer.FromBinary(bytes, manifest) : null) switch
            {
                CommandBatch commands => commands.Requests,
                MessageBatch batch => batch.Messages.SelectMany(inner => Requests(inner.Message.ToArray(), inner.Manifest)),
                _ => [],
            };
    }

    /// <summary>
    /// Returns true if an answer is a rejection that rules out an effect. That relies on Akka.Remote, which delivers a message at most
    /// once. The simulated network can deliver a request again after the replica that refused it has become the leader, or has disk space.
    /// </summary>
    /// <param name="run">The run.</param>
    /// <param name="outcome">The answer's outcome.</param>
    /// <param name="rejection">The reason of a rejection.</param>
    /// <param name="detail">The text of a rejection.</param>
    /// <param name="isRequest">Returns true if a repeated command is the request that was answered.</param>
    public static bool IsRejectedForGood(
        IRun run, SmrOutcome outcome, SmrRejection rejection, string? detail, Predicate<RepeatedCommand> isRequest)
    {
        var isDiskFull = rejection == SmrRejection.Overloaded && detail?.Contains("a disk is full", StringComparison.Ordinal) == true;
        var mayBeAcceptedLater = rejection == SmrRejection.NoLeader || isDiskFull;
        return outcome == SmrOutcome.Rejected && !(mayBeAcceptedLater && run.RepeatedCommands.Exists(isRequest));
    }

    /// <summary>Returns true if the attempt's node sent this command during the attempt, and to one of its lists.</summary>
    public bool BelongsTo(Attempt attempt) =>
        WasSent(attempt.Sender.Node, attempt.SentAt, attempt.AnsweredAt) && attempt.Operation.Steps.Any(step => Contains(step.List.Name));

    public bool WasSent(string node, TimeSpan from, TimeSpan? until) => Node == node && SentAt >= from && SentAt <= until;

    public bool Contains(string text) => Payload.Span.IndexOf(Encoding.UTF8.GetBytes(text)) >= 0;

    private static ReadOnlyMemory<byte> Field(ReadOnlyMemory<byte> message, int number)
    {
        for (var reader = new ProtoReader(message); reader.Next();)
        {
            if (reader.Field == number)
                return reader.Bytes();
        }

        return default;
    }
}
