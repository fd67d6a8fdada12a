namespace Akka.Smr.Coordination.Tests.Nemesis;

/// <summary>The result of a <see cref="CellTransaction"/>.</summary>
/// <param name="Succeeded">True if all expected values matched.</param>
/// <param name="After">The values of the cells after the transaction.</param>
internal readonly record struct CellTransactionResult(bool Succeeded, Cells After);
