using Akka.Actor;
using Akka.Smr.Model.Keys;

namespace Akka.Smr;

/// <summary>
/// A command with an idempotency key, sent with <c>Tell</c> or <c>Ask</c>. For <c>idempotency-key-retention</c> after its first use (24
/// hours by default), every retry gets the first reply or failure, and runs nothing. A different command with the same key is answered with
/// <see cref="SmrKeyReusedException"/>.
/// </summary>
/// <param name="Message">The command itself.</param>
/// <param name="Key">Any string that is not empty, such as the value of an HTTP <c>Idempotency-Key</c> header.</param>
public sealed record SmrKeyedCommand(object Message, string Key) : INoSerializationVerificationNeeded
{
    /// <summary>The reader whose event has the key; null for none.</summary>
    internal DeliveryReader? Reader { get; } = EventDelivery.Of(Key)?.Reader;
}

/// <summary>Asks for the <see cref="SmrKeyOutcome"/> of an idempotency key. It is a linearizable read, and runs no handler.</summary>
/// <param name="Key">The key.</param>
public sealed record SmrKeyLookup(string Key) : INoSerializationVerificationNeeded
{
    /// <inheritdoc cref="SmrKeyedCommand.Reader" />
    internal DeliveryReader? Reader { get; } = EventDelivery.Of(Key)?.Reader;

    /// <summary>True if a replicated actor is known to have <see cref="Feature.IssuedKeys"/>, so that it can be told the reader.</summary>
    internal bool NamesReader { get; init; }
}
