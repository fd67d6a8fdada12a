namespace Akka.Smr.TestKit.Determinism;

/// <summary>The result of one command on one copy, as text that is equal exactly when the copies agree.</summary>
/// <param name="Reply">The reply.</param>
/// <param name="State">The complete state that the copy would save.</param>
internal readonly record struct Step(string Reply, string State);
