// The namespace must not change: a handler can catch this exception, and store it or reply with it.
namespace Akka.Smr.Protocol.Serialization.Json;

/// <summary>A <see cref="FormerNameAttribute"/> or <see cref="DroppedMemberAttribute"/> is malformed or contradicts another name.</summary>
internal sealed class NameDeclarationException(string message) : InvalidOperationException(message);
