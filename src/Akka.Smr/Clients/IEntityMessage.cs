using Akka.Smr.Runtime;

namespace Akka.Smr.Clients;

/// <summary>
/// A message to a part of a state machine. Whether it is a command or a query says the type of what is addressed, which the state machine has declared
/// beside its own: so the proxy decides, and it travels in another form.
/// </summary>
[ExtensionApi]
internal interface IEntityMessage
{
    /// <summary>What the part is told.</summary>
    object Message { get; }

    /// <summary>What the state machine is told, as a command or as a query.</summary>
    object For(MessageKind handling);
}
