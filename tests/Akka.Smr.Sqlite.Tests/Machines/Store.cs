using Akka.Smr.StateMachines;

namespace Akka.Smr.Sqlite.Tests.Machines;

/// <summary>Increments the total, and publishes it.</summary>
public sealed record Count(int PaddingBytes = 0);

public sealed record Counted(long Total);

public sealed record GetTotal;

/// <summary>Writes rows with the keys <c>row-0000</c> and so on.</summary>
public sealed record Fill(int First, int Rows, int Length = 100);

/// <summary>Runs steps on the rows, and replies with what the reading steps saw.</summary>
public sealed record Edit(IReadOnlyList<Step> Steps)
{
    public static Edit Of(params Step[] steps) => new([.. steps]);
}

public sealed record Step(string Kind, string Key = "", string Other = "");

/// <summary>Like <see cref="Edit"/>, as a query.</summary>
public sealed record Look(Step Step);

/// <summary>Reads a row, and replies even if that throws.</summary>
public sealed record ReadCatchingAll(string Key);

/// <summary>Publishes large events, and writes a row as large as one.</summary>
public sealed record Announce(int Events, int Length);

public sealed record CountLater(TimeSpan Delay);

public sealed class Store : TableStateMachine
{
    private readonly Table<string, string> _rows;

    public Store()
    {
        _rows = Table<string, string>("rows");
        var totals = Table<int, long>("totals");
        var padding = Table<long, byte[]>("padding");
        Command<Count>(count =>
        {
            var total = totals[0] = totals.Get(0) + 1;
            padding[total] = new byte[count.PaddingBytes];
            Publish(new Counted(total));
            return total;
        });
        Query<GetTotal>(_ => totals.Get(0));
        Command<CountLater>(later =>
        {
            Timers.StartSingleTimer("count", new Count(), later.Delay);
            return true;
        });
        Command<Announce>(announce =>
        {
            for (var i = 0; i < announce.Events; i++)
                Publish(_rows["announced"] = new string('x', announce.Length));
            return true;
        });
        Command<Fill>(fill =>
        {
            for (var i = fill.First; i < fill.First + fill.Rows; i++)
                _rows[KeyOf(i)] = new string('x', fill.Length);
            return true;
        });
        Command<Edit>(edit =>
        {
            var seen = new List<string>();
            foreach (var step in edit.Steps)
            {
                if (step.Kind == "throw")
                    throw new InvalidOperationException($"seen: {string.Join(';', seen)}");
                if (step.Kind == "fail")
                    return Fail($"seen: {string.Join(';', seen)}");
                seen.Add(Run(step));
            }

            return string.Join(';', seen);
        });
        Query<Look>(look => Run(look.Step));
        Command<ReadCatchingAll>(read =>
        {
            try
            {
                return _rows.Get(read.Key) ?? "missing";
            }
            catch (Exception)
            {
                return "caught";
            }
        });
    }

    public static string KeyOf(int number) => FormattableString.Invariant($"row-{number:0000}");

    public static string Show(IEnumerable<KeyValuePair<string, string>> rows) => string.Join(
        ',', rows.Select(static row => $"{row.Key}={(row.Value.Length > 20 ? $"{row.Value[0]}*{row.Value.Length}" : row.Value)}"));

    private string Run(Step step)
    {
        switch (step.Kind)
        {
            case "put":
                return _rows[step.Key] = step.Other;
            case "remove":
                return _rows.Remove(step.Key) ? "removed" : "missing";
            case "cut":
                _rows.RemoveRange(step.Key, step.Other);
                return "";
            case "get":
                return _rows.Get(step.Key) ?? "missing";
            case "after":
                return Show(_rows.Range(step.Key, 3));
            case "up" or "down":
                return Show(_rows.Scan(step.Key, step.Other, 5, descending: step.Kind == "down"));
            default:
                return Show(_rows.Range(after: null, int.MaxValue));
        }
    }
}
