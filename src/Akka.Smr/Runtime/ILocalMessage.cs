using Akka.Actor;

namespace Akka.Smr.Runtime;

/// <summary>Marks messages between the actors of one replica, which never leave the process.</summary>
internal interface ILocalMessage : INoSerializationVerificationNeeded;
