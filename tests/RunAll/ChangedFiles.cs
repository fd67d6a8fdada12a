using System.ComponentModel;

namespace RunAll;

/// <summary>Asks git for the changes of the working tree.</summary>
internal static class ChangedFiles
{
    /// <summary>Returns the files that were added, changed or deleted since the last common ancestor of HEAD and a commit.</summary>
    public static async Task<string[]> Since(string commit) =>
    [
        .. await Git("diff", "--name-only", "--no-renames", "-z", "--merge-base", commit, "--"),
        .. await Git("ls-files", "--others", "--exclude-standard", "-z"),
    ];

    private static async Task<string[]> Git(params string[] arguments)
    {
        try
        {
            var (exitCode, output, errors) = await Command.Run(["git", .. arguments]);
            return exitCode == 0
                ? output.Split('\0', StringSplitOptions.RemoveEmptyEntries)
                : throw new UsageException($"--changed needs a clone, and a commit or branch of it. Git reports: {errors.Split('\n')[0]}");
        }
        catch (Win32Exception)
        {
            throw new UsageException("--changed needs git on PATH. Install it, or name the projects.");
        }
    }
}
