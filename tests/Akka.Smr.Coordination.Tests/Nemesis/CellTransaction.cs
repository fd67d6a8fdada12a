namespace Akka.Smr.Coordination.Tests.Nemesis;

/// <summary>
/// A transaction over the cells. If all expected values match, it writes the new values. It returns the resulting values of all cells.
/// </summary>
/// <param name="Expected">The cells to compare, with their expected values.</param>
/// <param name="Written">The cells to write, with their new values. 0 deletes the key.</param>
internal sealed record CellTransaction(IReadOnlyList<(int Cell, int Number)> Expected, IReadOnlyList<(int Cell, int Number)> Written)
{
    /// <summary>Applies the transaction to the sequential reference model.</summary>
    public static (Cells Next, CellTransactionResult Answer) Apply(Cells cells, CellTransaction transaction)
    {
        if (transaction.Expected.Any(expected => cells[expected.Cell] != expected.Number))
            return (cells, new CellTransactionResult(false, cells));
        foreach (var (cell, number) in transaction.Written)
            cells = cells.With(cell, number);
        return (cells, new CellTransactionResult(true, cells));
    }

    public override string ToString() => $"if {string.Join(", ", Expected)} then {string.Join(", ", Written)}";
}
