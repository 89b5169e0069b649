// A git.exe for wine that runs git.sh.
//
// Wine can start a Linux program, but can't give it Windows pipes or wait for it. So git.sh connects back over loopback.
#include <winsock2.h>

#include <shlwapi.h>
#include <stdio.h>
#include <stdlib.h>

enum { STDIN, STDOUT, STDERR, STATUS, CONNECTION_COUNT };
static SOCKET connections[CONNECTION_COUNT];

static void require(BOOL succeeded, const char *action) {
  if (succeeded) return;
  fprintf(stderr, "git shim: cannot %s (error %lu)\n", action, GetLastError());
  exit(1);
}

static DWORD WINAPI copy_stdin(void *unused) {
  char buffer[4096];
  DWORD count;
  while (ReadFile(GetStdHandle(STD_INPUT_HANDLE), buffer, sizeof buffer, &count, NULL) && count > 0)
    if (send(connections[STDIN], buffer, count, 0) < 0) break;
  return shutdown(connections[STDIN], SD_SEND);
}

static DWORD copy_output(SOCKET from, DWORD stream) {
  char buffer[4096];
  DWORD written;
  for (int count; (count = recv(from, buffer, sizeof buffer, 0)) > 0;)
    if (!WriteFile(GetStdHandle(stream), buffer, count, &written, NULL)) break;
  return closesocket(from);
}

static DWORD WINAPI copy_stderr(void *unused) { return copy_output(connections[STDERR], STD_ERROR_HANDLE); }

static void start_script(int port) {
  static wchar_t command[32768];
  STARTUPINFOW startup = {.cb = sizeof startup};
  PROCESS_INFORMATION process;
  swprintf(command, ARRAYSIZE(command), L"\"Z:%ls\" --port %d %ls", _wgetenv(L"SHIM_SCRIPT"), port,
           PathGetArgsW(GetCommandLineW()));
  require(CreateProcessW(NULL, command, NULL, NULL, FALSE, 0, NULL, NULL, &startup, &process), "start git.sh");
}

int main(void) {
  WSADATA winsock;
  require(WSAStartup(MAKEWORD(2, 2), &winsock) == 0, "start Winsock");
  struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
  int size = sizeof address;
  SOCKET listener = socket(AF_INET, SOCK_STREAM, 0);
  require(bind(listener, (struct sockaddr *)&address, size) == 0 && listen(listener, CONNECTION_COUNT) == 0, "listen");
  getsockname(listener, (struct sockaddr *)&address, &size);
  start_script(ntohs(address.sin_port));
  for (int index = 0; index < CONNECTION_COUNT; index++) connections[index] = accept(listener, NULL, NULL);

  CreateThread(NULL, 0, copy_stdin, NULL, 0, NULL);
  HANDLE stderr_thread = CreateThread(NULL, 0, copy_stderr, NULL, 0, NULL);
  copy_output(connections[STDOUT], STD_OUTPUT_HANDLE);
  WaitForSingleObject(stderr_thread, INFINITE);
  char status[8] = "";
  require(recv(connections[STATUS], status, sizeof status - 1, 0) > 0, "read the exit status");
  return atoi(status);
}
