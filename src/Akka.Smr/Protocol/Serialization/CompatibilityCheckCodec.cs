using Akka.Smr.Protocol.Messages;
using Google.Protobuf;

namespace Akka.Smr.Protocol.Serialization;

/// <summary>Serializes the messages with which a leader checks that members support a command or a state machine version.</summary>
internal static class CompatibilityCheckCodec
{
    public static byte[] Write(CheckCommandSupport question) => new Proto.TryCommand
    {
        Group = question.Group.ToProto(),
        Number = question.Number,
        Command = UnsafeByteOperations.UnsafeWrap(question.Command),
    }.ToByteArray();

    public static CheckCommandSupport ReadTry(ReadOnlyMemory<byte> bytes)
    {
        var message = Proto.TryCommand.Parser.Read(bytes);
        return new CheckCommandSupport(message.Group.ToCore(), message.Number, message.Command.Memory);
    }

    public static byte[] Write(CommandSupportResponse answer) => new Proto.CommandTried
    {
        Group = answer.Group.ToProto(),
        From = answer.From.ToProto(),
        Number = answer.Number,
        Objection = answer.Objection,
    }.ToByteArray();

    public static CommandSupportResponse ReadTried(ReadOnlyMemory<byte> bytes)
    {
        var message = Proto.CommandTried.Parser.Read(bytes);
        return new CommandSupportResponse(message.Group.ToCore(), message.From.ToCore(), message.Number, message.Objection);
    }

    public static byte[] Write(GetSupportedVersion question) => new Proto.WhichVersion { Group = question.Group.ToProto() }.ToByteArray();

    public static GetSupportedVersion ReadWhichVersion(ReadOnlyMemory<byte> bytes) => new(Proto.WhichVersion.Parser.Read(bytes).Group.ToCore());

    public static byte[] Write(VersionKnown answer) => new Proto.VersionKnown
    {
        Group = answer.Group.ToProto(),
        From = answer.From.ToProto(),
        Newest = answer.Newest,
    }.ToByteArray();

    public static VersionKnown ReadVersionKnown(ReadOnlyMemory<byte> bytes)
    {
        var message = Proto.VersionKnown.Parser.Read(bytes);
        return new VersionKnown(message.Group.ToCore(), message.From.ToCore(), message.Newest);
    }
}
