using System.Globalization;

namespace Akka.Smr.Coordination.Tests.Nemesis.Processes;

/// <summary>
/// A proxy for the storage in the parent process. Sends one request at a time on standard output and reads the reply from standard input.
/// </summary>
/// <param name="answers">Standard input.</param>
internal sealed class ParentProcessStorage(TextReader answers) : IGuardedStorage
{
    public const string Refusal = "refused";
    public const string Last = "last ";

    /// <summary>True if the parent process has marked this iteration as the last.</summary>
    public bool IsOver { get; private set; }

    public async Task<long?> Read(long token) =>
        await Ask($"read {token}") is var answer && answer != Refusal ? long.Parse(answer, CultureInfo.InvariantCulture) : null;

    public async Task<bool> Write(long token, long number) => await Ask($"write {token} {number}") != Refusal;

    private async Task<string> Ask(string request)
    {
        Console.WriteLine(request);

        // End of input means that the parent process is gone.
        if (await answers.ReadLineAsync() is not { } answer)
        {
            Environment.Exit(1);
            return Refusal;
        }

        IsOver = answer.StartsWith(Last, StringComparison.Ordinal);
        return IsOver ? answer[Last.Length..] : answer;
    }
}
