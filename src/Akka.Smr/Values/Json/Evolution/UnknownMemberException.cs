using System.Runtime.Serialization;

// The namespace must not change: a handler can catch this exception, and store it or reply with it.
namespace Akka.Smr.Protocol.Serialization.Json;

/// <summary>Stored state has content for which its class has no member, or none of a type that can hold it.</summary>
internal sealed class UnknownMemberException(string message) : SerializationException(message);
