using Akka.Smr.Protocol.Messages;
using Akka.Smr.Values.Names;
using Google.Protobuf;
using static Akka.Smr.Protocol.Serialization.ProtoMessages;

namespace Akka.Smr.Protocol.Serialization;

/// <summary>Serializes the messages from which proxies learn a group's message types, addresses and leader.</summary>
internal static class DirectoryCodec
{
    public static byte[] Write(DescribeGroup request) => new Proto.DescribeGroup { Group = request.Group }.ToByteArray();

    public static DescribeGroup ReadDescribe(ReadOnlyMemory<byte> bytes) => new(Proto.DescribeGroup.Parser.Read(bytes).Group);

    public static byte[] Write(GroupDescription description)
    {
        var message = new Proto.GroupDescription
        {
            Group = description.Group,
            Region = description.Region,
            Handled = { description.Handled.Select(h => new Proto.HandledType { TypeName = h.TypeName, IsQuery = h.IsQuery }) },
            MayLag = description.MayLag,
            Addresses = { description.Addresses },
            MaxPayloadBytes = (uint)description.MaxPayloadBytes,
            Form = RequestCodec.NumberOf(description.PayloadFormat),
            WindowCommands = (uint)description.WindowCommands,
            Zone = description.Zone is { } zone ? ToProto(zone) : null,
        };
        if (description.Leader is { } leader)
            message.Leader = leader;
        if (description.Fault is { } fault)
            message.Fault = fault;
        return message.ToByteArray();
    }

    public static GroupDescription ReadDescription(ReadOnlyMemory<byte> bytes)
    {
        var message = Proto.GroupDescription.Parser.Read(bytes);
        return new GroupDescription(
            message.Group,
            [.. message.Handled.Select(h => new HandledType(h.TypeName, h.IsQuery))],
            [.. message.Addresses],
            message.HasLeader ? message.Leader : null,
            Small(message.MaxPayloadBytes, int.MaxValue))
        {
            Region = message.Region,
            MayLag = message.MayLag,
            Fault = message.HasFault ? message.Fault : null,
            PayloadFormat = RequestCodec.FormatOf(Small(message.Form, int.MaxValue)),
            WindowCommands = Small(message.WindowCommands, int.MaxValue),
            Zone = message.Zone is { } zone ? ToReport(zone) : null,
        };
    }

    public static byte[] Write(LeaderKnown notification)
    {
        var message = new Proto.LeaderKnown { Group = notification.Group, Term = notification.Term, Leader = notification.Leader };
        if (notification.LeaderName is { } name)
            message.LeaderName = name;
        return message.ToByteArray();
    }

    public static LeaderKnown ReadLeaderKnown(ReadOnlyMemory<byte> bytes)
    {
        var message = Proto.LeaderKnown.Parser.Read(bytes);
        return new LeaderKnown(message.Group, Count(message.Term), message.Leader, message.HasLeaderName ? message.LeaderName : null);
    }

    private static Proto.ZoneReport ToProto(ZoneReport report) => new()
    {
        Member = report.Member.ToProto(),
        Zone = report.Zone,
        LeaderZone = report.LeaderZone,
        ServesReads = report.ServesReads,
        MayLead = report.MayLead,
        Term = report.Term,
        AppliedIndex = report.AppliedIndex,
        UptimeTicks = report.Uptime.Ticks,
        TransferredTerm = report.TransferredTerm,
    };

    private static ZoneReport ToReport(Proto.ZoneReport message) => new(message.Member.ToCore(), message.Zone, message.LeaderZone)
    {
        ServesReads = message.ServesReads,
        MayLead = message.MayLead,
        Term = Count(message.Term),
        AppliedIndex = Count(message.AppliedIndex),
        Uptime = TimeSpan.FromTicks(Count(message.UptimeTicks)),
        TransferredTerm = Count(message.TransferredTerm),
    };
}
