// The functions of RocksDB's C API (include/rocksdb/c.h) that the server calls and that versions before 9.10 may lack.

#include <rocksdb/db.h>
#include <rocksdb/statistics.h>
#include <rocksdb/write_batch.h>
#include <rocksdb/write_buffer_manager.h>

#include <cstdarg>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <memory>
#include <vector>

namespace lectern {

// Each handle of the C API starts with the C++ object that it stands for (db/c.cc).
template <class T>
struct Handle {
  T object;
};

using BatchHandle = Handle<rocksdb::WriteBatch>;
using CacheHandle = Handle<std::shared_ptr<rocksdb::Cache>>;
using ColumnHandle = Handle<rocksdb::ColumnFamilyHandle*>;
using LoggerHandle = Handle<std::shared_ptr<rocksdb::Logger>>;
using ManagerHandle = Handle<std::shared_ptr<rocksdb::WriteBufferManager>>;
using OptionsHandle = Handle<rocksdb::Options>;
using LogCallback = void (*)(void* context, unsigned level, char* text, size_t length);

class CallbackLogger : public rocksdb::Logger {
 public:
  CallbackLogger(rocksdb::InfoLogLevel level, LogCallback callback, void* context)
      : Logger(level), callback_(callback), context_(context) {}

  void Logv(const char* format, va_list arguments) override { Logv(rocksdb::INFO_LEVEL, format, arguments); }

  void Logv(rocksdb::InfoLogLevel level, const char* format, va_list arguments) override {
    if (level < GetInfoLogLevel()) return;

    char* text = nullptr;
    int length = vasprintf(&text, format, arguments);
    if (length < 0) return;

    callback_(context_, level, text, length);
    free(text);
  }

 private:
  LogCallback callback_;
  void* context_;
};

extern "C" {

void rocksdb_flush_cfs(Handle<rocksdb::DB*>* db, const Handle<rocksdb::FlushOptions>* options, ColumnHandle** columns,
                       int count, char** error) {
  std::vector<rocksdb::ColumnFamilyHandle*> families;
  for (int index = 0; index < count; index++) families.push_back(columns[index]->object);

  rocksdb::Status status = db->object->Flush(options->object, families);
  if (status.ok()) return;

  free(*error);
  *error = strdup(status.ToString().c_str());
}

LoggerHandle* rocksdb_logger_create_callback_logger(int level, LogCallback callback, void* context) {
  return new LoggerHandle{std::make_shared<CallbackLogger>(rocksdb::InfoLogLevel(level), callback, context)};
}

void rocksdb_logger_destroy(LoggerHandle* logger) { delete logger; }

void rocksdb_options_set_statistics_level(OptionsHandle* options, int level) {
  auto& statistics = options->object.statistics;
  if (statistics) statistics->set_stats_level(rocksdb::StatsLevel(level));
}

ManagerHandle* rocksdb_write_buffer_manager_create_with_cache(size_t bytes, const CacheHandle* cache, bool allow_stall) {
  return new ManagerHandle{std::make_shared<rocksdb::WriteBufferManager>(bytes, cache->object, allow_stall)};
}

size_t rocksdb_write_buffer_manager_memory_usage(ManagerHandle* manager) { return manager->object->memory_usage(); }

void rocksdb_write_buffer_manager_destroy(ManagerHandle* manager) { delete manager; }

void rocksdb_options_set_write_buffer_manager(OptionsHandle* options, ManagerHandle* manager) {
  options->object.write_buffer_manager = manager->object;
}

BatchHandle* rocksdb_writebatch_create_with_params(size_t reserved_bytes, size_t max_bytes, size_t protection_bytes,
                                                   size_t timestamp_bytes) {
  return new BatchHandle{rocksdb::WriteBatch(reserved_bytes, max_bytes, protection_bytes, timestamp_bytes)};
}

}  // extern "C"

}  // namespace lectern
