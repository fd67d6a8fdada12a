using Akka.Smr.StateMachines;

namespace Akka.Smr.Calls;

/// <summary>Lets the handlers of a replicated actor refuse with a value.</summary>
public static class SmrRefusalExtensions
{
    // An overload of the protected method would make an application's cref="Fail" ambiguous.

    /// <summary>
    /// Like <c>Fail(reason)</c>, with an object that the caller gets as <see cref="SmrResult{T}.RefusalValue"/>. It is serialized like a
    /// reply, to at most 12 KiB. Return <c>this.Fail(value)</c> from a command or query handler.
    /// </summary>
    /// <param name="machine">The state machine whose handler is running.</param>
    /// <param name="value">Describes the refusal, such as a record or an enum value.</param>
    /// <param name="reason">The text for the caller. By default, the name of the value's type, or of the enum value.</param>
    public static object Fail(this StateMachineBase machine, object value, string? reason = null) => CommandFailure.Of(value, reason);
}
