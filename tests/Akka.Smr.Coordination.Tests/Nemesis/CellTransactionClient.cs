using System.Globalization;
using Akka.Smr.Coordination.Keys;
using Akka.Smr.TestKit;

namespace Akka.Smr.Coordination.Tests.Nemesis;

/// <summary>Runs cell transactions one at a time. Most are conditional on the values that the client last read.</summary>
internal sealed class CellTransactionClient(
    Coordination coordination, CellTransactionHistory history, RevisionHistoryChecker revisions, SeededRandom random)
{
    private KeyList _seen = new([], 0, 0);

    public async Task Run(Func<bool> isOver)
    {
        while (!isOver())
        {
            await coordination.Time.Delay(
                random.Next(TimeSpan.FromMilliseconds(1), TimeSpan.FromMilliseconds(400)), CancellationToken.None);
            var transaction = Choose();
            var call = history.Invoked(transaction);
            try
            {
                var result = await Send(transaction);
                _seen = result.Read[0];
                history.Returned(call, new CellTransactionResult(result.Succeeded, Cells.Of(_seen)));
                if (result.Succeeded)
                    revisions.Wrote(
                        result.Revision, transaction.Written.Where(written => written.Number > 0).Select(
                            written => (Cells.KeyOf(written.Cell), $"{written.Number}")));
            }
            catch (SmrRejectedException)
            {
                history.Refused(call);
            }
            catch (SmrUnknownOutcomeException)
            {
                // The transaction may have been applied, or may be applied later.
            }
        }
    }

    private CellTransaction Choose()
    {
        var seen = Cells.Of(_seen);
        List<(int, int)> expected = [];
        List<(int, int)> written = [];
        var isRead = random.Chance(0.3);
        for (var cell = 0; cell < Cells.Count && !isRead; cell++)
        {
            if (random.Chance(0.5))
                expected.Add((cell, seen[cell]));
            if (random.Chance(0.5))
                written.Add((cell, random.Chance(0.2) ? 0 : history.NewNumber()));
        }

        return new CellTransaction(expected, written);
    }

    private Task<TransactionResult> Send(CellTransaction transaction)
    {
        var all = KeyOperation.Get(KeyRange.Prefix(Cells.Prefix));
        return coordination.Keys.Transact(
            [.. transaction.Expected.Select(expected => Expect(Cells.KeyOf(expected.Cell), expected.Number))],
            [.. transaction.Written.Select(written => Write(Cells.KeyOf(written.Cell), written.Number)), all],
            [all]);
    }

    // The two conditions are equivalent because each number is written only once.
    private KeyCondition Expect(string key, int number) =>
        number == 0 ? KeyCondition.Missing(key)
            : random.Chance(0.5) ? KeyCondition.HasValue(key, $"{number}")
            : KeyCondition.ModifiedAt(key, _seen.Entries.First(entry => entry.Key == key).ModRevision);

    private static KeyOperation Write(string key, int number) =>
        number == 0 ? KeyOperation.Delete(key) : KeyOperation.Put(key, number.ToString(CultureInfo.InvariantCulture));
}
