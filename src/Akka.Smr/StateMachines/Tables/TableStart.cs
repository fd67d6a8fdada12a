namespace Akka.Smr.StateMachines;

/// <summary>
/// The position before all keys of a table. It is the type of <c>default</c> in <c>table.Range(default, limit)</c>, which would otherwise
/// be the key zero.
/// </summary>
public readonly record struct TableStart;
