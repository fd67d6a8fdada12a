using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Protocol.Serialization.Proto;
using Akka.Smr.Raft.Messages;
using Google.Protobuf;
using Google.Protobuf.Reflection;

namespace Akka.Smr.Tests.Serialization;

/// <summary>Parses bytes with the code generated from the plugin's protobuf schemas.</summary>
internal static class Schema
{
    public static IMessage Parse(object message, byte[] bytes)
    {
        var name = message switch
        {
            ChecksummedPayload => nameof(Proto.Sealed),
            GetStatus => nameof(StatusRequest),
            GetDigest or ResumeScheduledWork or ReplaceState or AcceptResults => nameof(Empty),
            Envelope => nameof(Proto.Envelope),
            FetchEntries or FetchedEntries => message.GetType().Name,
            GetInventory or NodeInventory => nameof(Proto.SiteMessage),
            _ when message.GetType().Namespace == typeof(SiteState).Namespace => nameof(Proto.SiteMessage),
            _ => message.GetType().Name,
        };
        var parsed = Find(name).Parser.ParseFrom(bytes);
        return parsed is Proto.Sealed seal ? Rebuild(message, seal) : parsed;
    }

    /// <summary>Also checks a checksummed body, by parsing it and writing it back according to the schema.</summary>
    private static Proto.Sealed Rebuild(object message, Proto.Sealed seal)
    {
        var name = message is JournalRecord ? nameof(Proto.StorageRecord) : message.GetType().Name;
        var inner = Find(name).Parser.ParseFrom(seal.Body);
        return new Proto.Sealed { Body = inner.ToByteString(), Checksum = seal.Checksum };
    }

    private static MessageDescriptor Find(string name) =>
        Proto.FrequentReflection.Descriptor.FindTypeByName<MessageDescriptor>(name)
            ?? SmrReflection.Descriptor.FindTypeByName<MessageDescriptor>(name);
}
