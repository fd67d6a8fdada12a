using static Released.Support;

namespace Released;

/// <summary>Prints the result of each comparison, and counts the differences.</summary>
internal static class Expectations
{
    private static int _differences;

    public static int Differences => _differences;

    /// <summary>Runs one part of a check after the other. An exception counts as a difference.</summary>
    public static async Task InTurn(params Func<Task>[] parts)
    {
        foreach (var part in parts)
        {
            try
            {
                await Task.Run(part);
            }
            catch (Exception failure)
            {
                Differs(part.Method.Name, $"{failure.GetType().Name}: {failure.Message}");
            }
        }
    }

    /// <summary>Runs one step after the other.</summary>
    public static async Task<List<TResult>> Each<T, TResult>(IEnumerable<T> items, Func<T, Task<TResult>> step)
    {
        List<TResult> results = [];
        foreach (var item in items)
            results.Add(await step(item));
        return results;
    }

    public static Task Expect(string what, Func<Task> step) => Expect(what, "done", async () =>
    {
        await step();
        return "done";
    });

    /// <summary>Reads again until the value is the expected one, or the time is nearly over.</summary>
    public static Task Eventually<T>(string what, object? expected, Func<Task<T>> read) => Expect(what, expected, async () =>
    {
        using var timeout = new CancellationTokenSource(Patience * 0.75);
        while (!timeout.IsCancellationRequested)
        {
            var attempt = read();
            await Task.WhenAny(attempt);
            if (attempt.IsCompletedSuccessfully && Show(await attempt) == Show(expected))
                return await attempt;
            await Task.Delay(200); // The polling interval.
        }

        return await read();
    });

    /// <summary>Compares two values by their text. An exception or a timeout counts as a difference.</summary>
    public static async Task Expect<T>(string what, object? expected, Func<Task<T>> read)
    {
        string wanted = Show(expected), seen;
        try
        {
            seen = Show(await read().WaitAsync(Patience + TimeSpan.FromSeconds(1)));
        }
        catch (Exception failure)
        {
            seen = $"{failure.GetType().Name}: {failure.Message}";
        }

        var from = Math.Max(0, seen.AsSpan().CommonPrefixLength(wanted) - 60);
        if (seen == wanted)
            Console.WriteLine($"ok       {what}");
        else
            Differs(what, $"{Excerpt(seen)} instead of {Excerpt(wanted)}");

        string Excerpt(string text) => text[from..Math.Min(text.Length, from + 300)];
    }

    public static void Differs(string what, string how)
    {
        Interlocked.Increment(ref _differences);
        Console.WriteLine($"DIFFERS  {what}: {how}");
    }
}
